import type { RequesterContext } from "../requester/context.ts";
import { bindRequester, createContext, type Requester, type RequesterOptions } from "../requester/create-requester.ts";
import { JobOpener } from "../requester/job-opener.ts";
import type { PackageRunner } from "../requester/preview-package.ts";
import type { RunStore } from "./run-store.ts";

/** Options of {@link createJobClient}. */
export type JobClientOptions = RequesterOptions & {
  /** Holds the progress of runs, batches and series. Keys stay in the key store. */
  readonly runStore: RunStore;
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

/** What the calls on one client share. */
export type ClientRuntime = { readonly context: RequesterContext; readonly opener: JobOpener };

const runtimes = new WeakMap<JobClientOptions, ClientRuntime>();

/** Creates the client that `runJob` and the other workflows take. Keep it: its calls share one queue. */
export function createJobClient(options: JobClientOptions): JobClient {
  const runtime = createRuntime(options);
  const client = { ...options, requester: bindRequester(runtime.context, options) };
  runtimes.set(client, runtime);
  return client;
}

/** A copy of a client may have other settings, so it gets a runtime of its own. */
export function getRuntime(client: JobClient): ClientRuntime {
  const runtime = runtimes.get(client) ?? createRuntime(client);
  runtimes.set(client, runtime);
  return runtime;
}

function createRuntime(options: JobClientOptions): ClientRuntime {
  const context = createContext(options);
  return { context, opener: new JobOpener(context, options.sending) };
}
