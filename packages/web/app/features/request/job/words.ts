import { type JobEvent, JobStatus, Outcome, parseManifest, readJson } from "@quorate/core/internal";
import type { Certificate } from "@quorate/sdk";
import { hasOrigins } from "@quorate/sdk/internal";

/** Describes a revealed outcome. */
function outcomeWords(outcome: number): string {
  if (outcome === Outcome.Ok) return "a result";
  if (outcome === Outcome.Failed) return "the program failed";
  return outcome === Outcome.Report ? "could not compute" : "nothing that counts";
}

/** A line of a job's history, and the place that it's about, if any. */
export type EventWords = { readonly text: string; readonly place?: number };

/** Describes an event of a job. */
export function eventWords(event: JobEvent): EventWords {
  switch (event.eventName) {
    case "JobOpened":
      return { text: "The job was paid for and started." };
    case "CommitmentPlaced":
      return { text: "locked in an answer.", place: event.args.place };
    case "CommitmentSkipped":
      return { text: "sent an answer that doesn't count.", place: event.args.place };
    case "CommitmentSetPlaced":
      return { text: "The providers locked in their answers together." };
    case "SeatDeclined":
      return { text: "declined.", place: event.args.place };
    case "SparePromoted":
      return { text: `took over seat ${event.args.seat + 1}.`, place: event.args.spare };
    case "CommitmentOpened":
      return { text: `revealed its answer: ${outcomeWords(event.args.outcome)}.`, place: event.args.place };
    case "OpeningSkipped":
      return { text: "revealed an answer that doesn't count.", place: event.args.place };
    case "JobSettled":
      return {
        text:
          event.args.status === JobStatus.Accepted
            ? "The job is done: enough providers agreed."
            : "The job is done: too few providers agreed.",
      };
    case "CallbackCalled":
      return {
        text: event.args.success ? "The job's contract was notified." : "The job's contract was notified, and failed.",
      };
    default:
      return event satisfies never;
  }
}

/** Capitalizes a clause and ends it with a period. */
export function sentence(words: string): string {
  return `${words.slice(0, 1).toUpperCase()}${words.slice(1)}${/[.!?]$/.test(words) ? "" : "."}`;
}

/**
 * The files that a certificate shows as its program. A data file in the program's language is one of them, such as an
 * SQL dump beside a query.
 */
export function listCodeFiles({ package: shown }: Pick<Certificate, "package">): readonly string[] {
  return shown !== undefined && "parts" in shown ? shown.parts.flatMap(({ name }) => name || []) : [];
}

/** Whether a certificate hides the data files, but shows the recipes that they can be fetched from. */
export function revealsRecipes({ package: shown }: Pick<Certificate, "package">): boolean {
  const manifest = shown !== undefined && "parts" in shown ? shown.parts.find(({ index }) => index === 0) : undefined;
  return manifest !== undefined && hasOrigins(parseManifest(readJson(manifest.bytes)));
}
