import { readdirSync } from "node:fs";
import { join } from "node:path";
import { nodeTransport, viemBlockSource } from "@quorate/chain";
import { type Address, FatalError, type Hex, systemClock, unixSeconds } from "@quorate/core";
import {
  buildHistory,
  createRequester,
  deriveRequesterSecrets,
  getJob,
  memoryKeyStore,
  type Requester,
  readJobs,
} from "@quorate/sdk";
import { type FileKeyStore, fileKeyStore, type JobSummary } from "@quorate/sdk/node";
import { createPublicClient, isAddressEqual } from "viem";
import type { Context } from "./context.ts";
import { matchId } from "./ids.ts";
import { keyAddress, keyNames } from "./key-files.ts";
import { readTrust } from "./trust-file.ts";

/** Purpose of the secret that job files are encrypted under, as `KeyAccount.deriveSecret` takes it. */
const JOB_FILES = "job-files";

/**
 * Where the keys and the progress of requested jobs are kept, encrypted under a secret that follows from the requester's key. What
 * {@link keptJobs} and {@link keptJob} tell needs no passphrase.
 *
 * @param context - Of the command, which opens key files.
 */
export function jobStore(context: Pick<Context, "home" | "account">): FileKeyStore {
  return fileKeyStore({
    directory: join(context.home, "jobs"),
    key: async (requester) => (await context.account(keyNameOf(context.home, requester))).deriveSecret(JOB_FILES),
  });
}

/** The key file of an account that requested a job. */
function keyNameOf(home: string, requester: Address): string {
  const name = keyNames(home).find((key) => isAddressEqual(keyAddress(home, key), requester));
  if (name !== undefined) return name;
  throw new FatalError(
    "JOB_KEY_MISSING",
    `The job was requested by ${requester}, and only that account's key can decrypt its file. This state folder doesn't have that key. Import it with quorate account import NAME, or restore a backup.`,
  );
}

/** What a state folder holds of jobs. */
export type KeptJobs = {
  /** Oldest first. */
  readonly jobs: readonly JobSummary[];
  /** Ids of jobs whose file cannot be read, with the reason. */
  readonly damaged: readonly { readonly jobId: Hex; readonly reason: string }[];
};

/**
 * The jobs of a state folder. One damaged file does not hide the others.
 *
 * @param home - State folder.
 */
export async function keptJobs(home: string): Promise<KeptJobs> {
  const jobs: JobSummary[] = [];
  const damaged: { jobId: Hex; reason: string }[] = [];
  for (const jobId of jobIds(home)) {
    try {
      const job = await keptJob(home, jobId);
      if (job !== undefined) jobs.push(job);
    } catch (error) {
      damaged.push({ jobId, reason: error instanceof Error ? error.message : String(error) });
    }
  }
  return { jobs: jobs.sort((a, b) => a.createdAt - b.createdAt), damaged };
}

/**
 * What a state folder says of a job without its keys.
 *
 * @param home - State folder.
 * @param jobId - A whole id.
 */
export function keptJob(home: string, jobId: Hex): Promise<JobSummary | undefined> {
  return fileKeyStore({ directory: join(home, "jobs") }).summary(jobId);
}

/** How long a list waits for the chain, milliseconds. */
const LIST_PATIENCE_MS = 3_000;

/** Where a job stands whose opening was signed: `opening` while the chain doesn't have it. */
type StageOnChain = "opening" | "opened" | "settled";

/**
 * What the chain says of jobs whose opening was signed; nothing while no node answers, or no network is chosen.
 *
 * @param context - Of the command.
 * @param jobIds - Jobs.
 */
export async function stagesOnChain(context: Context, jobIds: readonly Hex[]): Promise<ReadonlyMap<Hex, StageOnChain>> {
  const stages = new Map<Hex, StageOnChain>();
  if (jobIds.length === 0) return stages;
  try {
    const { chainId, market, rpc, rpcLimits: limits } = context.network().network;
    const transport = nodeTransport(rpc[0] as string, { limits, timeout: LIST_PATIENCE_MS, retryCount: 0 });
    const client = { public: createPublicClient({ transport }), chainId, market };
    const found = await Promise.all(jobIds.map((jobId) => getJob(client, { jobId })));
    for (const [index, { phase }] of found.entries())
      stages.set(jobIds[index] as Hex, phase === "none" ? "opening" : phase === "open" ? "opened" : "settled");
  } catch {
    // The list is there without a network, too.
  }
  return stages;
}

function jobIds(home: string): Hex[] {
  let names: string[];
  try {
    names = readdirSync(join(home, "jobs"));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
  return names.flatMap((name) => (/^0x[0-9a-f]{64}\.json$/.test(name) ? [name.slice(0, 66) as Hex] : []));
}

/** The key is open now: job files that an earlier version left in the plain are encrypted. */
async function sealOldJobs(context: Context): Promise<void> {
  try {
    await jobStore(context).seal(context.address(), unixSeconds(systemClock));
  } catch (error) {
    // They stay readable as they are, and the next command tries again.
    context.logger.warn("jobs_not_sealed", { error });
  }
}

/**
 * The requester's client of a state folder.
 *
 * @param context - Of the command.
 * @param options - Whether the chosen key signs; whether offers are judged, which may need the market's history; the job where
 *   it is only watched, which needs none of its keys, so no passphrase.
 */
export async function requesterOf(
  context: Context,
  options: { readonly signs: boolean; readonly judges?: boolean; readonly watches?: Hex },
): Promise<Requester> {
  const { network } = context.network();
  const policy = readTrust(context.home);
  const sources = network.rpc.map((url) => viemBlockSource(url, { limits: network.rpcLimits }));
  const client = options.signs ? await context.signer() : await context.reader();
  const history =
    options.judges !== true || policy.accept !== "history"
      ? undefined
      : buildHistory(
          await readJobs({
            domain: { chainId: network.chainId, market: network.market },
            sources,
            fromBlock: network.fromBlock,
            logger: context.logger,
            signal: context.signal,
          }),
          policy,
          context.address(),
        );
  const watched = options.watches === undefined ? undefined : await keptJob(context.home, options.watches);
  const keyStore = options.watches === undefined ? jobStore(context) : memoryKeyStore();
  if (options.signs) await sealOldJobs(context);
  return createRequester({
    client,
    relays: context.relays(),
    keyStore,
    trustPolicy: policy,
    ...(history === undefined ? {} : { history }),
    sources,
    fromBlock: watched?.createdAtBlock ?? network.fromBlock,
    confirmations: network.confirmations,
    // A job that the same key requested elsewhere, with keys that it can derive again, opens here too.
    ...(options.signs ? { earlierSecrets: await deriveRequesterSecrets(client) } : {}),
    logger: context.logger,
  });
}

/**
 * The job that a person means: a whole id, or the beginning of one.
 *
 * @param known - Ids to choose from; a whole id need not be among them.
 * @param text - `0x` and hex digits.
 * @param where - Whose jobs these are, for the error.
 * @throws FatalError `USAGE_JOB` when it is no id, `JOB_UNKNOWN` when nothing begins like that, `JOB_AMBIGUOUS` when more than one does.
 */
export function chooseJobId(known: readonly Hex[], text: string, where: string): Hex {
  const match = matchId(known, text);
  switch (match.kind) {
    case "found":
      return match.id;
    case "malformed":
      throw new FatalError(
        "USAGE_JOB",
        `"${text}" isn't a job ID. Write 0x and 64 hex digits, or at least the first 4 digits of one.`,
      );
    case "unknown":
      throw new FatalError(
        "JOB_UNKNOWN",
        `No job of ${where} begins with ${match.prefix}. See your jobs with quorate job list.`,
      );
    case "ambiguous":
      throw new FatalError(
        "JOB_AMBIGUOUS",
        `${match.ids.length} jobs of ${where} begin with ${match.prefix}: ${match.ids.join(", ")}. Type more digits.`,
      );
    default:
      return match satisfies never;
  }
}

/**
 * The job of a state folder that a person means.
 *
 * @param home - State folder.
 * @param text - A whole id or the beginning of one.
 * @throws What {@link chooseJobId} throws.
 */
export function findJobId(home: string, text: string): Hex {
  return chooseJobId(jobIds(home), text, "this state folder");
}
