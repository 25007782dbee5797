import { join } from "node:path";
import { viemBlockSource } from "@quorate/chain";
import type { Address, Hex } from "viem";
import type { Certificate } from "../certificates/certificate.ts";
import type { CertifyOptions } from "../certificates/certifyJob.ts";
import { domainOf } from "../client.ts";
import { accountOf } from "../internal/sendCall.ts";
import { createJobClient, type JobClient } from "../jobs/client.ts";
import type { Network } from "../network.ts";
import { fileQueryStore } from "../queries/fileQueryStore.ts";
import type { QueryClient } from "../queries/types.ts";
import { fileKeyStore } from "../requester/fileKeyStore.ts";
import { readJobs } from "../requester/readJobs.ts";
import { buildHistory } from "../trust/history.ts";
import { type ConnectionContext, type ConnectOptions, createContext } from "./context.ts";
import { toSendingStore } from "./sendingStore.ts";

/** A wallet's connection to a market. It keeps nothing open, so there's nothing to close. */
export type Connection = {
  readonly network: Network;
  /** The account that pays. */
  readonly address: Address;
  /** Where this account's keys and runs are. Back it up. */
  readonly directory: string;
  /** For the functions of `sdk/jobs`. Its `requester` has the single steps, and its `client` is for contract calls. */
  readonly client: JobClient;
  /** For `requestConsent` and `runQuery` of `sdk/queries`. */
  readonly queries: QueryClient;
  /** Makes a certificate of a job's result, which anyone can check. */
  certify(jobId: Hex, options?: CertifyOptions): Promise<Certificate>;
};

/**
 * Connects a wallet to a market. Unless you pass a passphrase, the wallet signs one message twice, for the key that encrypts the store.
 *
 * @throws FatalError `INVALID_OPTIONS`, `USAGE_FILE`, `CONFIG_UNKNOWN_NETWORK`, `WALLET_MISSING`, `WRONG_CHAIN`, `CONTRACT_MISSING`;
 * RetryableError `NODE_UNREACHABLE`
 */
export async function connect(options: ConnectOptions): Promise<Connection> {
  const context = await createContext(options);
  const client = await openJobClient(context);
  return {
    network: context.network,
    address: accountOf(context.client).address,
    directory: context.directory,
    client,
    queries: openQueryClient(context),
    certify: client.requester.certify,
  };
}

async function openJobClient(context: ConnectionContext): Promise<JobClient> {
  const { network, client, relays, trustPolicy, runStore, logger } = context;
  const { rpc, rpcLimits: limits, fromBlock, confirmations } = network;
  const { key, ...encryption } = context.encryption;
  const sources =
    rpc.length > 0
      ? rpc.map((url) => viemBlockSource(url, { limits }))
      : [viemBlockSource(client.public as Parameters<typeof viemBlockSource>[0])];
  const jobs =
    trustPolicy.accept === "history" ? await readJobs({ domain: domainOf(client), sources, fromBlock, logger }) : [];
  return createJobClient({
    client,
    relays,
    keyStore: fileKeyStore({
      directory: join(context.directory, "jobs"),
      ...encryption,
      ...(key && { key: async () => key }),
    }),
    runStore,
    trustPolicy,
    history: buildHistory(jobs, trustPolicy, accountOf(client).address),
    sources,
    fromBlock,
    confirmations,
    earlierSecrets: context.secrets,
    logger,
  });
}

function openQueryClient({ client, network, directory, encryption, runStore, logger }: ConnectionContext): QueryClient {
  const locks = toSendingStore(runStore);
  return {
    client,
    network,
    queryStore: fileQueryStore({ directory: join(directory, "queries"), ...encryption }),
    // Two processes that quote at once would seal two questions to a key that opens one.
    sending: (send, queryId, signal) => locks.alone(queryId, send, signal),
    logger,
  };
}
