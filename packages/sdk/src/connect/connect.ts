import { join } from "node:path";
import { FatalError, isQuorateError } from "@quorate/core";
import type { Address, Hex } from "viem";
import type { Certificate } from "../certificates/certificate.ts";
import type { CertifyOptions } from "../certificates/certify-job.ts";
import { fileCheckStore } from "../checks/file-check-store.ts";
import type { CheckClient, Checks } from "../checks/types.ts";
import { openJobClient } from "../connection/job-client.ts";
import { readHistory } from "../connection/read-history.ts";
import { requireAccount } from "../internal/sending/send-call.ts";
import type { JobClient } from "../jobs/client.ts";
import { previewIsolated, previewOwn } from "../load/preview.ts";
import type { Network } from "../network.ts";
import { fileQueryStore } from "../queries/storage/file-query-store.ts";
import type { QueryClient } from "../queries/types.ts";
import type { PackageRunner } from "../requester/request/preview-package.ts";
import { fileKeyStore } from "../requester/storage/file-key-store.ts";
import { formatAmount, requireToken, type Token } from "./amounts.ts";
import { type ConnectionContext, type ConnectOptions, createContext } from "./context.ts";
import { createJobCalls, type JobCalls } from "./jobs.ts";
import { toSendingStore } from "./sending-store.ts";

/** A wallet's connection to a market. It keeps nothing open, so there's nothing to close. */
export type Connection = JobCalls &
  Checks & {
    readonly network: Network;
    /** The account that pays. */
    readonly address: Address;
    /** Where this account's keys and runs are. Back it up. */
    readonly directory: string;
    /** For the functions in `sdk/jobs`. Use its `requester` for individual steps, and its `client` for contract calls. */
    readonly client: JobClient;
    /** For `requestConsent` and `runQuery` of `sdk/queries`. */
    readonly queries: QueryClient;
    /** What amounts are in. Undefined if neither the network nor the caller names a token. */
    readonly token: Token | undefined;
    /** Formats base units for display, such as `12.5 USDC`. */
    formatAmount(amount: bigint): string;
    /** Makes a certificate of a job's result, which anyone can check. */
    certify(jobId: Hex, options?: CertifyOptions): Promise<Certificate>;
  };

/**
 * Connects a wallet to a market. Unless you pass a passphrase, the wallet signs one message twice, for the key that
 * encrypts the store.
 *
 * @throws FatalError `INVALID_OPTIONS`, `USAGE_FILE`, `CONFIG_UNKNOWN_NETWORK`, `WALLET_MISSING`, `WRONG_CHAIN`,
 *   `CONTRACT_MISSING`; RetryableError `NODE_UNREACHABLE`
 */
export async function connect(options: ConnectOptions): Promise<Connection> {
  const context = await createContext(options);
  const client = await openJobs(context);
  const queries = openQueryClient(context);
  return {
    network: context.network,
    address: requireAccount(context.client).address,
    directory: context.folder.path,
    client,
    queries,
    token: context.token,
    formatAmount: (amount) => formatAmount(amount, requireToken(context.token)),
    ...createJobCalls(context, client),
    ...createCheckCalls(context, queries),
    certify: client.requester.certify,
  };
}

async function openJobs(context: ConnectionContext): Promise<JobClient> {
  const { connection, folder, trustPolicy, runStore } = context;
  const { key, ...encryption } = context.encryption;
  return openJobClient(connection, {
    keyStore: fileKeyStore({ directory: folder.jobs, ...encryption, ...(key && { key: async () => key }) }),
    runStore,
    trustPolicy,
    history: await readHistory(connection, trustPolicy, folder.account),
    earlierSecrets: context.secrets,
    run: (pkg, { signal = new AbortController().signal } = {}) => previewOwn(pkg, signal),
    referenceRun,
  });
}

type LockingClient = QueryClient & Pick<CheckClient, "sending">;

function createCheckCalls(context: ConnectionContext, queries: LockingClient): Checks {
  const { network, token, connection, folder, encryption } = context;
  const client: CheckClient = {
    ...queries,
    network: { ...network, token: token?.address },
    relays: connection.getRelays(),
    checkStore: fileCheckStore({ directory: join(folder.path, "checks"), ...encryption }),
  };

  // Programs that only run jobs never load the proof library, which is under the GPL.
  const load = () => import("../checks/index.ts").catch(explainMissingProofs);
  return {
    startCheck: async (parameters, options) => (await load()).startCheck(client, parameters, options),
    finishCheck: async (id, options) => (await load()).finishCheck(client, id, options),
  };
}

function explainMissingProofs(cause: NodeJS.ErrnoException): never {
  if (cause.code !== "ERR_MODULE_NOT_FOUND") throw cause;
  throw new FatalError(
    "QUERIES_NOT_INSTALLED",
    "Checks need the proof library, which is under the GPL. Install the full package quorate, or @quorate/proofs.",
    { cause },
  );
}

function openQueryClient({ client, network, folder, encryption, runStore, logger }: ConnectionContext): LockingClient {
  const locks = toSendingStore(runStore);
  return {
    client,
    network,
    queryStore: fileQueryStore({ directory: join(folder.path, "queries"), ...encryption }),
    // Two processes that request a quote at once would encrypt two queries to one single-use key.
    sending: (send, queryId, signal) => locks.alone(queryId, send, signal),
    logger,
  };
}

/**
 * Unlike the command line, a library doesn't download the providers' Node. The cause's message says how to install it.
 */
const referenceRun: PackageRunner = async (pkg, { signal = new AbortController().signal } = {}) => {
  try {
    return await previewIsolated(pkg, signal);
  } catch (cause) {
    if (!isQuorateError(cause, "ISOLATION_UNAVAILABLE")) throw cause;
    throw new FatalError(
      "ENGINE_UNAVAILABLE",
      "The providers' answer differs from this computer's, and their exact engine can't run here to settle it, " +
        `so either may be wrong. ${cause.message}`,
      { cause },
    );
  }
};
