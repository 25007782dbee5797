import { checkOptions, type OptionNames } from "@quorate/core/internal";
import type { PackageRunner } from "../programs/preview-package.ts";
import type { RunStore } from "../store/run-store.ts";
import type { RequesterContext } from "./steps/context.ts";
import {
  bindRequester,
  createRequesterContext,
  type Requester,
  type RequesterOptions,
} from "./steps/create-requester.ts";

/** Options of {@link createJobClient}. */
export type JobClientOptions = RequesterOptions & {
  /** Holds the progress of runs, batches and series. Keys stay in the key store. */
  readonly runStore: RunStore;
  /** The most that the workflows put in escrow in any 24 hours, in base units, across all clients of `runStore`. */
  readonly dailyJobBudget?: bigint | undefined;
  /** Runs programs on this machine. Default: the sandbox, in this thread. */
  readonly run?: PackageRunner | undefined;
  /**
   * Runs a program again on exactly the providers' engine, before anyone is accused of a wrong result. Default: `run`.
   */
  readonly referenceRun?: PackageRunner | undefined;
  /** Wraps everything that may send a transaction, for example in a lock that other processes see. */
  readonly sending?: (<T>(send: () => Promise<T>) => Promise<T>) | undefined;
};

/** The client that the job workflows take. Use its `requester` for individual steps. */
export type JobClient = JobClientOptions & { readonly requester: Requester };

const contexts = new WeakMap<JobClient, RequesterContext>();

const JOB_CLIENT_OPTIONS: OptionNames<JobClientOptions & Pick<JobClient, "requester">> = {
  // A client may be spread into the options of another.
  requester: true,
  client: true,
  contract: true,
  relays: true,
  keyStore: true,
  trustPolicy: true,
  history: true,
  trackRecords: true,
  roster: true,
  clock: true,
  logger: true,
  signer: true,
  via: { chain: true, relays: true, both: true },
  leastRelays: true,
  sources: true,
  fromBlock: true,
  confirmations: true,
  pollIntervalMs: true,
  selfHelp: { off: true, late: true, always: true },
  secret: true,
  earlierSecrets: true,
  makePackage: true,
  openResult: true,
  runStore: true,
  dailyJobBudget: true,
  run: true,
  referenceRun: true,
  sending: true,
};

/** Creates the client that `runJob` and the other workflows take. Keep it: its calls share one queue. */
export function createJobClient(options: JobClientOptions): JobClient {
  checkOptions("createJobClient", options, JOB_CLIENT_OPTIONS);
  const context = createRequesterContext(options);
  const client = { ...options, requester: bindRequester(context, options) };
  contexts.set(client, context);
  return client;
}

/** What the single steps take. A copy of a client may have other settings, so it gets its own. */
export function getRequesterContext(client: JobClient): RequesterContext {
  const context = contexts.get(client) ?? createRequesterContext(client);
  contexts.set(client, context);
  return context;
}
