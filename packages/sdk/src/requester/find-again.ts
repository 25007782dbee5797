import {
  cidOfPackage,
  FatalError,
  jobIdOf,
  MAX_MEMORY_BYTES,
  MAX_OUTPUT_BYTES,
  MAX_WALL_TIME_MS,
  type Requirements,
} from "@quorate/core";
import { type Address, bytesToHex, type Hex } from "viem";
import { read } from "../internal/read.ts";
import type { RequesterContext } from "./context.ts";
import { deriveJobKeys, publicSecret } from "./derive-job-keys.ts";
import { findOpening, findOpenings, type JobLog } from "./job-logs.ts";
import type { JobRecord } from "./record.ts";

/** The widest that a package can have: those of a job are a hash on chain, and whoever only looks for its result needs a limit. */
const ANY_REQUIREMENTS: Requirements = {
  version: 1,
  engine: { name: "wasi-p1", version: "unknown" },
  limits: {
    fuel: Number.MAX_SAFE_INTEGER,
    memoryBytes: MAX_MEMORY_BYTES,
    outputBytes: MAX_OUTPUT_BYTES,
    wallTimeMs: MAX_WALL_TIME_MS,
  },
};

/**
 * The record of a job, from the key store, else found again with the wallet's secrets.
 *
 * @param context The requester's context.
 * @param jobId Job.
 * @throws FatalError `JOB_UNKNOWN` when the key store has none; `JOB_OF_OTHER_MARKET`.
 */
export async function requireRecord(context: RequesterContext, jobId: Hex): Promise<JobRecord> {
  const record = (await context.keyStore.get(jobId)) ?? (await findJobAgain(context, jobId));
  if (record === undefined) {
    throw new FatalError(
      "JOB_UNKNOWN",
      `The key store holds no keys of job ${jobId}${context.secrets.length === 0 ? "" : ", and they can't be recovered from this wallet"}. Use the key store that requested it. Without its keys, the result can't be decrypted.`,
      { details: { jobId } },
    );
  }
  const { chainId, market } = context.domain;
  if (record.chainId !== chainId || record.market.toLowerCase() !== market.toLowerCase()) {
    throw new FatalError(
      "JOB_OF_OTHER_MARKET",
      `Job ${jobId} belongs to market ${record.market} on chain ${record.chainId}, but this client is for ${market} on chain ${chainId}.`,
      { details: { jobId } },
    );
  }
  return record;
}

/**
 * Makes the record of an opened job again, from its request on chain and the wallet's secrets, and stores it. That of a public job can be
 * made by anybody.
 *
 * @param context The requester's context.
 * @param jobId Job.
 * @returns The record; undefined for a job that is not open yet, or whose keys do not follow from the secrets.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
async function findJobAgain(context: RequesterContext, jobId: Hex): Promise<JobRecord | undefined> {
  const opening = await findOpening(context, jobId);
  return opening === undefined ? undefined : recordOf(context, jobId, opening);
}

/**
 * Finds all jobs of an account whose keys follow from the wallet's secrets and that the key store does not know, and stores them.
 *
 * @param context The requester's context.
 * @param requester Account of the wallet.
 * @param signal Stops between two requests.
 * @returns What was added.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function findJobsAgain(
  context: RequesterContext,
  requester: Address,
  signal?: AbortSignal,
): Promise<readonly JobRecord[]> {
  const found: JobRecord[] = [];
  for await (const opening of findOpenings(context, requester, signal)) {
    signal?.throwIfAborted();
    const { jobId } = opening.args;
    if ((await context.keyStore.get(jobId)) !== undefined) continue;
    const record = await recordOf(context, jobId, opening);
    if (record !== undefined) found.push(record);
  }
  return found;
}

async function recordOf(
  context: RequesterContext,
  jobId: Hex,
  { args, blockNumber }: JobLog<"JobOpened">,
): Promise<JobRecord | undefined> {
  const { domain, client, keyStore } = context;
  const { request } = args;
  // The id is a hash of the request: a node cannot make one up.
  if (jobIdOf(request, domain) !== jobId.toLowerCase()) return undefined;
  for (const secret of [...context.secrets, publicSecret]) {
    const { packageKey, encryption } = await deriveJobKeys(secret, request.nonce, domain);
    if (encryption.publicKey !== request.encryptionKey.toLowerCase()) continue;
    const { timestamp } = await read(client.public.getBlock({ blockNumber: BigInt(blockNumber) }));
    const record: JobRecord = {
      version: 1,
      jobId,
      chainId: domain.chainId,
      market: domain.market,
      request,
      requirements: ANY_REQUIREMENTS,
      packageCid: cidOfPackage(request.packageHash),
      packageKey: bytesToHex(packageKey),
      encryptionPrivateKey: encryption.privateKey,
      createdAt: Number(timestamp) * 1_000,
      createdAtBlock: blockNumber,
      publishedAt: Number(timestamp) * 1_000,
      transactions: [],
    };
    // Somebody else's public job is read, not kept.
    const isOurs = request.requester.toLowerCase() === client.wallet?.account?.address.toLowerCase();
    if (secret !== publicSecret || isOurs) await keyStore.put(record);
    return record;
  }
  return undefined;
}
