import type { Hex } from "viem";
import type { RunOptions, RunOutput } from "../jobs/types.ts";

/** Which link to run, and what it shows. */
export type LinkChoice = {
  /** The link, or the text of its file. */
  readonly link: string;
  /**
   * What the link shows besides the result. Default: `everything` for secret ballots and for a draw's list without
   * contact details, and otherwise only the `program`. A count's announced rules decide for it.
   */
  readonly shows?: "program" | "everything" | undefined;
};

/** What an organizer is asked to agree to. */
export type LinkPlan = {
  /** What can't be undone next. It's only `publish` if a result has appeared since the job was paid for. */
  readonly next: "lock" | "pay" | "publish";
  /** Whatever will make the verdict amber, and what a recount reveals. */
  readonly warnings: readonly string[];
  /** Whether everyone with the link will see the data. */
  readonly showsData: boolean;
  /** Whether the link has another result, or you've paid for a job with other data. */
  readonly isRecount: boolean;
  /** Whether the RPC endpoints can't rule out that another machine has paid for this job. */
  readonly mayBePaid: boolean;
  /** The result of the local run. A draw has none that counts. */
  readonly preview: Uint8Array | undefined;
};

/** Callbacks and timeouts of a link's run. */
export type RunLinkOptions = Omit<RunOptions, "onResult"> & {
  /**
   * Asked before a list is locked or a job is requested. False ends the call with `RUN_DECLINED`. Default: agree,
   * except to a recount, which can reveal how someone voted, and if the job `mayBePaid`.
   */
  readonly confirmPlan?: ((plan: LinkPlan) => boolean | Promise<boolean>) | undefined;
  /** Called when publishing begins to wait for finality, and before its transaction. */
  readonly onPublish?: ((step: "waiting" | "recording") => void) | undefined;
  /** Saves the result, once the link shows it. */
  readonly onResult?: ((output: RunLinkOutput) => void | Promise<void>) | undefined;
};

/** A result that its link shows. */
export type RunLinkOutput = Pick<RunOutput, "bytes" | "text"> & {
  readonly jobId: Hex;
  /** The run that this call began or continued. Undefined if the link already had the result, so nothing was paid. */
  readonly job: RunOutput | undefined;
  /** The link's file, with its results. It outlasts the servers, and shows as much as the link does. */
  readonly file: string;
  /** Until when the servers keep the link, in Unix seconds. Undefined if they don't say. */
  readonly keptUntil: number | undefined;
};
