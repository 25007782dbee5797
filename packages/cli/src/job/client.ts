import { join } from "node:path";
import { viemBlockSource } from "@quorate/chain";
import { type Address, FatalError, type Hex, systemClock, unixSeconds } from "@quorate/core";
import { buildHistory, deriveRequesterSecrets, memoryKeyStore, type Requester, readJobs } from "@quorate/sdk";
import { createJobClient, type JobClient } from "@quorate/sdk/jobs";
import { type FileKeyStore, fileKeyStore } from "@quorate/sdk/node";
import { readExternalAccount } from "../account/external-accounts.ts";
import { findKey } from "../account/key-files.ts";
import type { Context } from "../framework/context.ts";
import { getRelayClient } from "../network/relay-client.ts";
import { preview, runOnProvidersEngine } from "../package/preview.ts";
import { getPrivateSigner } from "../signer/private-signer.ts";
import { getRunStore } from "../state/run-store.ts";
import { readTrust } from "../state/trust-file.ts";
import { readSavedJob } from "./saved-jobs.ts";

/** The purpose passed to `KeyAccount.deriveSecret` for the secret that encrypts job files. */
const JOB_FILES = "job-files";

/**
 * The store for jobs' keys and progress, encrypted with a secret derived from the requester's key. {@link readSavedJob}
 * needs no passphrase.
 */
export function jobStore(context: Pick<Context, "home" | "storageKey">): FileKeyStore {
  return fileKeyStore({
    directory: join(context.home, "jobs"),
    key: async (requester) =>
      (await context.storageKey(requireKeyName(context.home, requester))).deriveSecret(JOB_FILES),
  });
}

/** The key file of an account that requested a job. */
function requireKeyName(home: string, requester: Address): string {
  const name = findKey(home, requester);
  if (name !== undefined) return name;
  throw new FatalError(
    "JOB_KEY_MISSING",
    `The job was requested by ${requester}, and only that account's key can decrypt its file. ` +
      "This state folder doesn't have that key. Import it with quorate account import NAME, or restore a backup.",
  );
}

/** Now that the key is unlocked, encrypts the job files that an earlier version left in plaintext. */
async function encryptLegacyJobs(context: Context): Promise<void> {
  try {
    await jobStore(context).seal(context.address(), unixSeconds(systemClock));
  } catch (error) {
    // They stay readable as they are, and the next command tries again.
    context.logger.warn("jobs_not_sealed", { error });
  }
}

/** What a command needs from its client. */
export type ClientNeeds = {
  /** Whether it signs with the selected key. */
  readonly signs: boolean;
  /** Whether it evaluates offers, which may need the market's history. */
  readonly judges?: boolean;
  /** A job that is only watched, which needs neither its keys nor a passphrase. */
  readonly watches?: Hex;
  /** A job whose result is wanted, and that another machine may have requested. */
  readonly opens?: Hex;
};

/** Deriving the keys of jobs from other machines takes two signatures, so an external signer is asked only if needed. */
async function shouldDeriveSecrets(context: Context, { signs, opens }: ClientNeeds): Promise<boolean> {
  const { home, address } = context;
  if (!signs) return false;
  if (readExternalAccount(home, requireKeyName(home, address())) === undefined) return true;
  if (opens === undefined || (await readSavedJob(home, opens)) !== undefined) return false;

  await getPrivateSigner(context, "open the job where you requested it: this folder doesn't have its keys");
  return true;
}

/** The low-level requester behind {@link getJobClient}. */
export async function getRequester(context: Context, needs: ClientNeeds): Promise<Requester> {
  return (await getJobClient(context, needs)).requester;
}

/** Creates the client for the SDK's workflows, with the state folder's keys, runs and trust policy. */
export async function getJobClient(
  context: Context,
  options: ClientNeeds = { signs: true, judges: true },
): Promise<JobClient> {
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
  const watched = options.watches === undefined ? undefined : await readSavedJob(context.home, options.watches);
  const keyStore = options.watches === undefined ? jobStore(context) : memoryKeyStore();
  if (options.signs) await encryptLegacyJobs(context);
  return createJobClient({
    client,
    relays: getRelayClient(context),
    keyStore,
    trustPolicy: policy,
    ...(history === undefined ? {} : { history }),
    sources,
    fromBlock: watched?.createdAtBlock ?? network.fromBlock,
    confirmations: network.confirmations,
    // A job that the same key requested on another machine opens here too, if its keys can be derived again.
    ...((await shouldDeriveSecrets(context, options)) ? { earlierSecrets: await deriveRequesterSecrets(client) } : {}),
    logger: context.logger,
    runStore: getRunStore(context.home),
    run: (pkg, { signal = context.signal } = {}) => preview(pkg, signal),
    referenceRun: (pkg, { signal = context.signal } = {}) => runOnProvidersEngine(pkg, signal),
    sending: context.sending,
  });
}
