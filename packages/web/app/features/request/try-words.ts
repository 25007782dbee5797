import { FailureCause, nameOf } from "@quorate/core/internal";
import { mayBeBrowserFault } from "@quorate/sdk/internal";
import type { TriedRun } from "../../workers/run.ts";

/** The message for a finished preview. */
export type PreviewMessage = {
  readonly tone: "good" | "warn" | "bad";
  readonly title: string;
  readonly text: string;
};

const causes: Readonly<Record<FailureCause, string>> = {
  [FailureCause.NonZeroExit]: "",
  [FailureCause.Trap]: "It divided by zero, reached beyond its memory, or did something else that isn't allowed.",
  [FailureCause.FuelExhausted]: "It reached its compute limit. Raise the limit, or give it less to do.",
  [FailureCause.MemoryExceeded]: "It reached its memory limit. Raise the limit, or use less.",
  [FailureCause.OutputExceeded]: "It reached its output limit. Raise the limit, or write less.",
  [FailureCause.ProgramInvalid]: "It can't be loaded. It isn't a valid module, or uses something that isn't there.",
};

/** Explains why a program failed. Empty if only its own output can tell. */
export function describeCause(cause: FailureCause): string {
  return causes[cause] ?? nameOf(FailureCause, cause);
}

/** What a run in the browser means for sending the job. */
export function describePreview(run: TriedRun): PreviewMessage {
  switch (run.kind) {
    case "ok":
      return { tone: "good", title: "It works", text: "Every provider gets exactly this result." };
    case "failed":
      if (mayBeBrowserFault(run)) {
        return {
          tone: "warn",
          title: "This browser couldn't confirm that it works",
          text: "The program crashed or didn't load. The fault may be the program's or this browser's. To find out, run quorate job preview on your computer.",
        };
      }
      return {
        tone: "bad",
        title: "The program can't finish",
        text: `${describeCause(run.cause)} It would fail the same way everywhere, and you'd still pay.`.trim(),
      };
    case "report":
      // A limit of this browser says nothing about providers, who have more stack and memory.
      return {
        tone: "warn",
        title: "This browser can't tell",
        text: `${run.detail} To find out, run quorate job preview on your computer.`,
      };
    case "out-of-time":
      return {
        tone: "bad",
        title: "It takes too long",
        text: "The run reached its time limit. Raise the limit, or give the program less to do.",
      };
    case "stopped":
      return { tone: "warn", title: "Stopped", text: "You stopped the run before it was done." };
    default:
      return run satisfies never;
  }
}
