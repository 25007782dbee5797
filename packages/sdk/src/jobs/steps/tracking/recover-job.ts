import {
  cidOfPackage,
  FatalError,
  jobIdOf,
  MAX_MEMORY_BYTES,
  MAX_OUTPUT_BYTES,
  MAX_WALL_TIME_MS,
  type Requirements,
} from "@quorate/core/internal";
import { type Address, bytesToHex, type Hex } from "viem";
import { findOpening, findOpenings, type JobLog } from "../../../chain/actions/job-logs.ts";
import { read } from "../../../chain/reading/read.ts";
import { listSecrets, type RequesterContext } from "../context.ts";
import { deriveJobKeys, publicSecret } from "../storage/derive-job-keys.ts";
import type { JobRecord } from "../storage/record.ts";

/**
 * The loosest possible requirements. The chain only has a hash of the real ones, and fetching a result needs a size
 * limit.
 */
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
 * Loads a job's record from the key store, or recovers it with the wallet's secrets.
 *
 * @throws FatalError `JOB_UNKNOWN`, `JOB_OF_OTHER_MARKET`.
 */
export async function requireRecord(context: RequesterContext, jobId: Hex): Promise<JobRecord> {
  const record = (await context.keyStore.get(jobId)) ?? (await recoverJob(context, jobId));
  if (record === undefined) {
    throw new FatalError(
      "JOB_UNKNOWN",
      "The key store holds no keys of job " +
        `${jobId}${listSecrets(context).length === 0 ? "" : ", and they can't be recovered from this wallet"}. ` +
        "Use the key store that requested it. Without its keys, the result can't be decrypted.",
      { details: { jobId } },
    );
  }

  const { chainId, market } = context.domain;
  if (record.chainId !== chainId || record.market.toLowerCase() !== market.toLowerCase()) {
    throw new FatalError(
      "JOB_OF_OTHER_MARKET",
      `Job ${jobId} belongs to market ${record.market} on chain ${record.chainId}, ` +
        `but this client is for ${market} on chain ${chainId}.`,
      { details: { jobId } },
    );
  }
  return record;
}

/**
 * Rebuilds and stores an opened job's record from its on-chain request and the wallet's secrets. Anyone can do this for
 * a public job.
 *
 * @returns Undefined if the job was never opened, or its keys weren't derived from these secrets.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
async function recoverJob(context: RequesterContext, jobId: Hex): Promise<JobRecord | undefined> {
  const opening = await findOpening(context, jobId);
  return opening === undefined ? undefined : rebuildRecord(context, jobId, opening);
}

/**
 * Recovers all of an account's jobs whose keys were derived from the wallet's secrets, and that the key store doesn't
 * have.
 *
 * @returns The records that were added.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function recoverJobs(
  context: RequesterContext,
  requester: Address,
  signal?: AbortSignal,
): Promise<readonly JobRecord[]> {
  const found: JobRecord[] = [];
  for await (const opening of findOpenings(context, requester, { signal })) {
    signal?.throwIfAborted();
    const { jobId } = opening.args;
    if ((await context.keyStore.get(jobId)) !== undefined) continue;
    const record = await rebuildRecord(context, jobId, opening);
    if (record !== undefined) found.push(record);
  }
  return found;
}

async function rebuildRecord(
  context: RequesterContext,
  jobId: Hex,
  { args, blockNumber }: JobLog<"JobOpened">,
): Promise<JobRecord | undefined> {
  const { domain, client, keyStore } = context;
  const { request } = args;
  // The ID is the request's hash, so an RPC endpoint can't forge the request.
  if (jobIdOf(request, domain) !== jobId.toLowerCase()) return undefined;

  for (const secret of [...listSecrets(context), publicSecret]) {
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

    // Someone else's public job is returned, but not stored.
    const isOurs = request.requester.toLowerCase() === client.wallet?.account?.address.toLowerCase();
    if (secret !== publicSecret || isOurs) await keyStore.put(record);
    return record;
  }
  return undefined;
}
