import { jobMarketAbi } from "@quorate/abi";
import {
  type EncryptionKeyPair,
  equalBytes,
  FatalError,
  generateEncryptionKeyPair,
  jobIdOf,
  type Request,
  type WindowLimits,
} from "@quorate/core";
import { type Address, bytesToBigInt, bytesToHex, type Hex, hexToBytes, isAddressEqual } from "viem";
import { getBlockHead } from "../internal/head.ts";
import { read } from "../internal/read.ts";
import { accountOf } from "../internal/send-call.ts";
import { buildRequest, escrowBoundOf, type JobWishes } from "./build-request.ts";
import type { RequesterContext } from "./context.ts";
import { deriveJobKeys, publicSecret } from "./derive-job-keys.ts";
import { requireRecord } from "./find-again.ts";
import type { PreparedPackage } from "./make-package.ts";
import { type PublishVia, publishRequest, uploadPackage } from "./publish.ts";
import type { JobRecord } from "./record.ts";

/** Parameters of {@link requestJob}. */
export type RequestJobParameters = {
  /** From `makePackage`. */
  readonly prepared: PreparedPackage;
  readonly wishes: JobWishes;
  /** How providers learn of it. Default `relays`. */
  readonly via?: PublishVia;
  /** For people; stays in the key store. */
  readonly label?: string;
  /**
   * Default: 32 random bytes. Where keys are derived only the lower half of it is taken and the rest is random, since another
   * machine with the same wallet may use the same number; all of it if the package is encrypted under its key (`deriveJobKeys`).
   */
  readonly nonce?: bigint;
  /**
   * Lets everybody read program, data and result from the start: the keys follow from the request itself. Anybody can then certify the
   * result. Default false.
   */
  readonly public?: boolean;
};

/** A job that providers can offer for. */
export type RequestedJob = {
  readonly jobId: Hex;
  readonly request: Request;
  /** The most that opening can escrow, base units. */
  readonly escrowBound: bigint;
  readonly record: JobRecord;
  /** Relays that lack package or request; the job goes on with the others. */
  readonly missingRelays?: readonly string[];
};

/**
 * Requests a job: makes its keys and stores them durably, uploads the encrypted package, publishes the request. Nothing leaves
 * the machine before its keys are stored.
 *
 * @param context The requester's context.
 * @param parameters Package, wishes, way.
 * @param options Signal; secret that keys are derived from.
 * @returns The job, ready for `collectOffers`.
 * @throws FatalError `INVALID_REQUEST_…`, `JOB_KNOWN`, `NONCE_USED` (derived keys only); RetryableError `PACKAGE_NOT_STORED`, `REQUEST_NOT_PUBLISHED`, `RELAY_PUBLISH_FAILED`:
 * call `continueRequest` with the same package.
 */
export async function requestJob(
  context: RequesterContext,
  parameters: RequestJobParameters,
  options: { readonly signal?: AbortSignal; readonly secret?: Uint8Array | undefined } = {},
): Promise<RequestedJob> {
  const { client, clock, keyStore, domain } = context;
  const requester = accountOf(client).address;
  const [head, windowLimits] = await Promise.all([getBlockHead(client), readWindowLimits(context)]);
  const secret = parameters.public === true ? publicSecret : options.secret;
  const { prepared, encryption, nonce } = await keysOf(context, parameters, requester, secret);
  const request = buildRequest({
    wishes: parameters.wishes,
    requester,
    prepared,
    encryptionKey: encryption.publicKey,
    now: head.timestamp,
    nonce,
    windowLimits,
  });
  const jobId = jobIdOf(request, domain);
  if ((await keyStore.get(jobId)) !== undefined) {
    throw new FatalError("JOB_KNOWN", `Job ${jobId} is already in the key store. Resume it, or choose another nonce.`);
  }
  const record: JobRecord = {
    version: 1,
    jobId,
    chainId: domain.chainId,
    market: domain.market,
    request,
    requirements: prepared.requirements,
    packageCid: prepared.encrypted.cid,
    packageKey: bytesToHex(prepared.packageKey),
    encryptionPrivateKey: encryption.privateKey,
    ...(parameters.label === undefined ? {} : { label: parameters.label }),
    createdAt: clock.now(),
    createdAtBlock: head.number,
    transactions: [],
  };
  await keyStore.put(record);
  return sendRequest(context, record, { prepared, via: parameters.via }, options.signal);
}

/**
 * Uploads and publishes what `requestJob` had stored when it was interrupted. May be repeated.
 *
 * @param context The requester's context.
 * @param jobId Job.
 * @param parameters The same manifest and files, under whatever key; way.
 * @param signal Stops between steps.
 * @throws FatalError `PACKAGE_DIFFERS`; what `uploadPackage` and `publishRequest` throw.
 */
export async function continueRequest(
  context: RequesterContext,
  jobId: Hex,
  parameters: Pick<RequestJobParameters, "prepared" | "via">,
  signal?: AbortSignal,
): Promise<RequestedJob> {
  const record = await requireRecord(context, jobId);
  const packageKey = hexToBytes(record.packageKey);
  // After a restart only the files are left: under the stored key they give the same blocks again.
  const prepared = equalBytes(parameters.prepared.packageKey, packageKey)
    ? parameters.prepared
    : await context.makePackage({ ...parameters.prepared.package, packageKey });
  if (prepared.encrypted.cid !== record.packageCid) {
    throw new FatalError(
      "PACKAGE_DIFFERS",
      `Job ${jobId} was requested for another package. Make it from the same manifest and files.`,
    );
  }
  return sendRequest(context, record, { prepared, via: parameters.via }, signal);
}

/** Uploads the package of a stored record, then publishes its request. */
async function sendRequest(
  context: RequesterContext,
  record: JobRecord,
  { prepared, via = "relays" }: { readonly prepared: PreparedPackage; readonly via: PublishVia | undefined },
  signal: AbortSignal | undefined,
): Promise<RequestedJob> {
  const { expiry, commitWindow } = record.request;
  // Interpreters and the like: most relays have them already.
  const shared = await uploadPackage(context, prepared.sharedBlocks ?? [], signal, expiry + 2 * commitWindow);
  const uploaded = await uploadPackage(context, prepared.encrypted.blocks, signal);
  const published = await publishRequest(context, record, { via, ...(signal === undefined ? {} : { signal }) });
  const next: JobRecord = { ...record, publishedAt: context.clock.now() };
  await context.keyStore.put(next);
  const missingRelays = context.relays.urls.filter(
    (url) => ![shared.complete, uploaded.complete, published.relays].every((having) => having.includes(url)),
  );
  const { jobId, request } = record;
  return { jobId, request, escrowBound: escrowBoundOf(request), record: next, missingRelays };
}

/** Package keys that a request of this process has used. */
const requestedKeys = new WeakSet<Uint8Array>();

/** A package under a key that no other request has: two requests of one package would be seen to be the same. */
async function keysOf(
  context: RequesterContext,
  { prepared, nonce }: RequestJobParameters,
  requester: Address,
  secret: Uint8Array | undefined,
): Promise<{ readonly prepared: PreparedPackage; readonly encryption: EncryptionKeyPair; readonly nonce: bigint }> {
  const { domain } = context;
  if (secret === undefined) {
    const own = requestedKeys.has(prepared.packageKey) ? await context.makePackage(prepared.package) : prepared;
    requestedKeys.add(own.packageKey);
    return { prepared: own, encryption: generateEncryptionKeyPair(), nonce: nonce ?? randomNonce() };
  }
  let unique = randomNonce();
  if (nonce !== undefined) {
    await refuseUsedNonce(context, requester, nonce);
    // Whoever derived the key beforehand has encrypted under it already, where it does not hold up a page.
    const { packageKey, encryption } = await deriveJobKeys(secret, nonce, domain);
    if (equalBytes(prepared.packageKey, packageKey)) return { prepared, encryption, nonce };
    unique = ((unique >> 128n) << 128n) | lowerHalf(nonce);
  }
  const { packageKey, encryption } = await deriveJobKeys(secret, unique, domain);
  return { prepared: await context.makePackage({ ...prepared.package, packageKey }), encryption, nonce: unique };
}

function lowerHalf(nonce: bigint): bigint {
  return BigInt.asUintN(128, nonce);
}

function randomNonce(): bigint {
  return bytesToBigInt(crypto.getRandomValues(new Uint8Array(32)));
}

/** Derived keys depend on the nonce: a second package under the same one would be encrypted under the same key. */
async function refuseUsedNonce(context: RequesterContext, requester: Address, nonce: bigint): Promise<void> {
  const { chainId, market } = context.domain;
  const used = (await context.keyStore.list()).some(
    (record) =>
      record.chainId === chainId &&
      isAddressEqual(record.market, market) &&
      isAddressEqual(record.request.requester, requester) &&
      lowerHalf(record.request.nonce) === lowerHalf(nonce),
  );
  if (used) {
    throw new FatalError(
      "NONCE_USED",
      `A job with nonce ${nonce} was requested before. Leave the nonce out to get a random one.`,
    );
  }
}

async function readWindowLimits({ client }: RequesterContext): Promise<WindowLimits> {
  const contract = { address: client.market, abi: jobMarketAbi } as const;
  const [minWindow, maxWindow] = await read(
    Promise.all([
      client.public.readContract({ ...contract, functionName: "minWindow" }),
      client.public.readContract({ ...contract, functionName: "maxWindow" }),
    ]),
  );
  return { minWindow, maxWindow };
}
