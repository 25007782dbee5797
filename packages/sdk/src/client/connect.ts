import { isQuorateError } from "@quorate/core";
import type { Address } from "viem";
import type { Network } from "../chain/clients/network.ts";
import { requireAccount } from "../chain/sending/send-call.ts";
import type { JobClient } from "../jobs/client.ts";
import { resolveJobId } from "../jobs/manage-run.ts";
import { openJobClient } from "../jobs/open-job-client.ts";
import { type CertifyOptions, NO_EVIDENCE_WARNING } from "../jobs/steps/results/certify-job.ts";
import type { CheckLifecycle, Checks } from "../queries/checks/types.ts";
import type { QueryClient } from "../queries/types.ts";
import type { Certificate } from "../verify/parse/certificate.ts";
import { formatAmount, requireToken, type Token } from "./amounts.ts";
import { createCheckCalls, openQueryClient } from "./checks.ts";
import { type ConnectionContext, type ConnectOptions, createConnectionContext } from "./context.ts";
import type { FrontEndCalls, FrontEndLinkCalls } from "./front-end.ts";
import { createJobCalls, type JobCalls } from "./jobs.ts";
import { createLinkCalls, type LinkCalls } from "./links.ts";
import { withRpcSignal } from "./rpc-signal.ts";
import { createRunCalls, type RunCalls } from "./runs.ts";
import { abortOnLostLock } from "./store/lost-locks.ts";

/** A wallet's connection to a market. It keeps nothing open, so there's nothing to close. */
export type Connection = JobCalls &
  RunCalls &
  LinkCalls &
  Checks &
  CheckLifecycle & {
    readonly network: Network;
    /** The account that pays. */
    readonly address: Address;
    /** Where this account's keys and runs are, unless you passed a `store`. Back it up. */
    readonly directory: string;
    /** For the functions in `sdk/jobs`. Use its `requester` for individual steps, and its `client` for contract calls. */
    readonly client: JobClient;
    /** For `requestConsent` and `runQuery` of `sdk/queries`. */
    readonly queries: QueryClient;
    /** What amounts are in. Undefined if neither the network nor the caller names a token. */
    readonly token: Token | undefined;
    /** Formats base units for display, such as `12.5 USDC`. */
    formatAmount(amount: bigint): string;
    /**
     * Makes a certificate of a result, which anyone can check. It takes a run's `id` or a job's. If no `evidence` can be
     * had, `onWarning` is told.
     */
    certify(id: string, options?: CertifyOptions): Promise<Certificate>;
  };

/** The calls that read the chain, and take a signal in their second argument. */
const ABORTABLE = [
  "estimateJob",
  "runJob",
  "startJob",
  "listRuns",
  "finishRuns",
  "resumeRun",
  "runBatch",
  "runSeries",
  "announceLink",
  "runLink",
  "cancelJob",
  "certify",
  "startCheck",
  "finishCheck",
  "finishChecks",
  "cancelCheck",
  "eraseCheck",
] as const;

/**
 * Connects a wallet to a market. Unless you pass a passphrase, the wallet signs one message twice, for the key that
 * encrypts the store.
 *
 * @throws FatalError `INVALID_OPTIONS`, `USAGE_FILE`, `CONFIG_UNKNOWN_NETWORK`, `WALLET_MISSING`, `WRONG_CHAIN`,
 *   `CONTRACT_MISSING`; RetryableError `NODE_UNREACHABLE`
 */
export async function connect(options: ConnectOptions): Promise<Connection> {
  const connection = bindConnection(await createConnectionContext(options));
  for (const name of ABORTABLE) Object.assign(connection, { [name]: withRpcSignal(connection[name]) });
  if (options.store !== undefined) {
    Object.assign(connection, {
      runJob: abortOnLostLock(connection.runJob),
      startJob: abortOnLostLock(connection.startJob),
      resumeRun: abortOnLostLock(connection.resumeRun),
      runBatch: abortOnLostLock(connection.runBatch),
      startCheck: abortOnLostLock(connection.startCheck),
      finishCheck: abortOnLostLock(connection.finishCheck),
      runLink: abortOnLostLock(connection.runLink),
      runSeries: abortOnLostLock(connection.runSeries),
    });
  }

  return Object.assign(connection, {
    runJob: allowLateAwait(connection.runJob),
    runBatch: allowLateAwait(connection.runBatch),
  });
}

/** A caller may await `cancelRun` before the call that it ends. That mustn't count as an unhandled rejection. */
function allowLateAwait<Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>): typeof call {
  return (...args) => {
    const running: Promise<Result> = call(...args).catch((error: unknown) => {
      if (isQuorateError(error, "JOB_CANCELED")) running.catch(() => {});
      throw error;
    });
    return running;
  };
}

/** Binds the workflows to a market, an account and its stores. The command line brings its own of each. */
export function bindConnection(context: ConnectionContext): FrontEndCalls & FrontEndLinkCalls & Connection {
  const { market, clients, stores, token } = context;
  const queries = openQueryClient(context);

  // Only jobs need a relay.
  let client: JobClient | undefined;
  const getClient = (): JobClient => {
    client ??= openJobClient(clients, { ...stores.jobs, ...context.jobs, trustPolicy: market.trustPolicy });
    return client;
  };

  return {
    network: market.network,
    address: requireAccount(clients.jobs).address,
    directory: stores.directory,
    get client() {
      return getClient();
    },
    queries,
    token,
    formatAmount: (amount) => formatAmount(amount, requireToken(token)),
    ...createJobCalls(context, getClient),
    ...createRunCalls(context, getClient),
    ...createLinkCalls(context, getClient),
    ...createCheckCalls(context, queries),
    async certify(id, options) {
      const certificate = await getClient().requester.certify(await resolveJobId(getClient(), id), options);
      if (certificate.evidence === undefined) context.warn(NO_EVIDENCE_WARNING);
      return certificate;
    },
  };
}
