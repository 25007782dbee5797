import { checkOptions, type OptionNames } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { Hex } from "viem";
import type { PackageRunner } from "../programs/preview-package.ts";
import type { RunStore } from "../store/run-store.ts";
import type { RequesterContext } from "./steps/context.ts";
import {
  bindRequester,
  createRequesterContext,
  REQUESTER_OPTIONS,
  type Requester,
  type RequesterOptions,
} from "./steps/create-requester.ts";
import type { JobOpener } from "./steps/payment/job-opener.ts";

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

/** The one client that takes a call to its payment. Use its `requester` for individual steps. */
export type JobClient = JobClientOptions &
  RequesterContext & {
    readonly requester: Requester;
    /** What its workflows share. */
    readonly workflows: {
      /** Created on first use, so that a page that only watches jobs doesn't load it. */
      opener?: JobOpener | undefined;
      /**
       * The local result of the run that was started last, so that resuming it needn't wait for a delivery. A front end
       * that resumes with another client gives both the same object.
       */
      started: { last?: { readonly jobId: Hex; readonly result: RunResult | undefined } | undefined };
    };
  };

const JOB_CLIENT_OPTIONS: OptionNames<JobClient> = {
  ...REQUESTER_OPTIONS,
  dailyJobBudget: true,
  run: true,
  referenceRun: true,
  sending: true,
  requester: true,
  workflows: true,
};

/** Creates the client that `runJob` and the other workflows take. Keep it: its calls share one queue. */
export function createJobClient(options: JobClientOptions): JobClient {
  checkOptions("createJobClient", options, JOB_CLIENT_OPTIONS);
  const workflows = { started: {} };
  const client = { ...options, ...createRequesterContext(options), runStore: options.runStore, workflows };
  return Object.assign(client, { requester: bindRequester(client) });
}
