import { jobMarketAbi } from "@quorate/abi";
import {
  type EncryptionKeyPair,
  equalBytes,
  FatalError,
  generateEncryptionKeyPair,
  jobIdOf,
  type Request,
  type WindowLimits,
} from "@quorate/core/internal";
import { type Address, bytesToBigInt, bytesToHex, type Hex, hexToBytes, isAddressEqual } from "viem";
import { getBlockHead } from "../../../chain/reading/head.ts";
import { read } from "../../../chain/reading/read.ts";
import { shareRead } from "../../../chain/reading/share-read.ts";
import { requireAccount } from "../../../chain/sending/send-call.ts";
import type { PreparedPackage } from "../../../programs/make-package.ts";
import type { RequesterContext } from "../context.ts";
import { resolveVia } from "../payment/resolve-via.ts";
import { deriveJobKeys, publicSecret } from "../storage/derive-job-keys.ts";
import type { JobRecord } from "../storage/record.ts";
import { assertNotCanceled, updateRecord } from "../storage/update-record.ts";
import { getWalletSecrets } from "../storage/wallet-secrets.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { buildRequest, getMaxEscrow } from "./build-request.ts";
import type { JobOptions } from "./job-options.ts";
import { type PublishVia, publishRequest, uploadPackage } from "./publish.ts";

/** Parameters of {@link requestJob}. */
export type RequestJobParameters = {
  /** From `makePackage`. */
  readonly prepared: PreparedPackage;
  readonly wishes: JobOptions;
  /** How providers learn of it. Default: the requester's `via`, else `chain` for a smart account, else `relays`. */
  readonly via?: PublishVia;
  /** Your name for the job. It stays in the key store. */
  readonly label?: string;
  /**
   * Default: 32 random bytes. With derived keys, only its lower half is used and the rest is random, because another
   * machine with the same wallet may pick the same nonce. All of it is used if the package is already encrypted with
   * its key (`deriveJobKeys`).
   */
  readonly nonce?: bigint;
  /**
   * Lets everyone read the program, data and result, by deriving the keys from the request itself. Anyone can then
   * certify the result. Default false.
   */
  readonly public?: boolean;
};

/** The upper half of a request's nonce, and what its record keeps. With `derivesKeys`, the wallet gives its keys if it can. */
export type JobTag = NonNullable<JobRecord["tagged"]> & { readonly tag: bigint };

type RequestOptions = {
  readonly signal?: AbortSignal | undefined;
  readonly tag?: JobTag | undefined;
};

/** A published job that is waiting for offers. */
export type RequestedJob = {
  readonly jobId: Hex;
  readonly request: Request;
  /** The most that opening it can put in escrow, in base units. */
  readonly escrowBound: bigint;
  readonly record: JobRecord;
  /** Relays that didn't get the package or the request. The job continues with the others. */
  readonly missingRelays?: readonly string[];
};

/**
 * Requests a job: creates and stores its keys, uploads the encrypted package, and publishes the request. Nothing leaves
 * this machine until the keys are stored durably.
 *
 * @throws FatalError `INVALID_REQUEST_…`, `JOB_KNOWN`, `NONCE_USED` (derived keys only); RetryableError
 *   `PACKAGE_NOT_STORED`, `REQUEST_NOT_PUBLISHED` or `RELAY_PUBLISH_FAILED`, after which you call `continueRequest`
 *   with the same package.
 */
export async function requestJob(
  context: RequesterContext,
  parameters: RequestJobParameters,
  options: RequestOptions = {},
): Promise<RequestedJob> {
  const { client, clock, keyStore, domain } = context;
  const requester = (context.contract ?? requireAccount(client)).address;
  if (context.trackRecords !== undefined && context.trustPolicy.accept === "history") {
    const { prepareHistory } = await import("../offers/look-up-history.ts");
    await prepareHistory(context, context.trackRecords, requester, options.signal);
  }

  const [head, windowLimits] = await Promise.all([getBlockHead(client), getWindowLimits(context)]);

  const secret = parameters.public === true ? publicSecret : await getSecret(context, options);
  const noncePrefix = context.contract?.noncePrefix ?? options.tag?.tag;
  const { prepared, encryption, nonce } = await resolveKeys(context, parameters, { requester, secret, noncePrefix });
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
    ...(parameters.wishes.welcomeNewcomers === true && { welcomeNewcomers: true }),
    ...(options.tag && { tagged: toTagged(options.tag) }),
    createdAt: clock.now(),
    createdAtBlock: head.number,
    transactions: [],
  };
  await keyStore.put(record);

  return sendRequest(context, record, { prepared, via: parameters.via }, options.signal);
}

/**
 * Finishes uploading and publishing after an interrupted `requestJob`. Safe to repeat.
 *
 * @param parameters The same manifest and files, encrypted with any key.
 * @throws FatalError `PACKAGE_DIFFERS`; the errors of `uploadPackage` and `publishRequest`.
 */
export async function continueRequest(
  context: RequesterContext,
  jobId: Hex,
  parameters: Pick<RequestJobParameters, "prepared" | "via">,
  signal?: AbortSignal,
): Promise<RequestedJob> {
  const record = await requireRecord(context, jobId);
  assertNotCanceled(record);

  const packageKey = hexToBytes(record.packageKey);
  // After a restart only the files are left, but encrypting them with the stored key gives the same blocks.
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
  parameters: { readonly prepared: PreparedPackage; readonly via: PublishVia | undefined },
  signal: AbortSignal | undefined,
): Promise<RequestedJob> {
  const { prepared, via = await resolveVia(context) } = parameters;
  const { expiry, commitWindow } = record.request;

  // Most relays already have shared files such as interpreters.
  const shared = await uploadPackage(context, prepared.sharedBlocks ?? [], signal, expiry + 2 * commitWindow);
  const uploaded = await uploadPackage(context, prepared.encrypted.blocks, signal);
  const published = await publishRequest(context, record, { via, signal });

  const publishedAt = context.clock.now();
  const next = await updateRecord(context, record.jobId, (current) => ({ ...current, publishedAt }));

  const missingRelays = context.relays.urls.filter(
    (url) => ![shared.complete, uploaded.complete, published.relays].every((having) => having.includes(url)),
  );
  const { jobId, request } = record;
  return { jobId, request, escrowBound: getMaxEscrow(request), record: next, missingRelays };
}

async function getSecret(context: RequesterContext, { tag }: RequestOptions): Promise<Uint8Array | undefined> {
  return context.secret ?? (tag?.derivesKeys ? (await getWalletSecrets(context))[0] : undefined);
}

function toTagged({ tag: _inNonce, ...tagged }: JobTag): JobRecord["tagged"] {
  return tagged;
}

/** The package keys that this process has used in a request. */
const requestedKeys = new WeakSet<Uint8Array>();

/** Gives the package a key that no other request has, so that two requests for one package can't be linked. */
async function resolveKeys(
  context: RequesterContext,
  { prepared, nonce }: RequestJobParameters,
  {
    requester,
    secret,
    noncePrefix,
  }: Pick<RequesterContext, "secret"> & { requester: Address; noncePrefix?: bigint | undefined },
): Promise<{ readonly prepared: PreparedPackage; readonly encryption: EncryptionKeyPair; readonly nonce: bigint }> {
  const { domain } = context;
  let unique = randomNonce();
  if (noncePrefix !== undefined) unique = (noncePrefix << 128n) | lowerHalf(unique);

  if (secret === undefined) {
    const own = requestedKeys.has(prepared.packageKey) ? await context.makePackage(prepared.package) : prepared;
    requestedKeys.add(own.packageKey);
    return { prepared: own, encryption: generateEncryptionKeyPair(), nonce: nonce ?? unique };
  }

  if (nonce !== undefined) {
    await requireUnusedNonce(context, requester, nonce);
    // The caller may already have derived the key and encrypted the package, for example in a worker.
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

/** Derived keys depend on the nonce, so reusing a nonce would reuse a key. */
async function requireUnusedNonce(context: RequesterContext, requester: Address, nonce: bigint): Promise<void> {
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

/** The shortest and longest windows that the market accepts. */
export function getWindowLimits(context: RequesterContext): Promise<WindowLimits> {
  return shareRead(context.client, "window limits", Number.POSITIVE_INFINITY, () => readWindowLimits(context));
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
