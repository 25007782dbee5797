import { type JobEvent, JobStatus, Outcome } from "@quorate/core";

/**
 * What was answered, in words.
 *
 * @param outcome - From an opening.
 */
function outcomeWords(outcome: number): string {
  if (outcome === Outcome.Ok) return "a result";
  if (outcome === Outcome.Failed) return "the program failed";
  return outcome === Outcome.Report ? "could not compute" : "nothing that counts";
}

/** An event as a line of what happened; the place it is about, where there is one. */
export type EventWords = { readonly text: string; readonly place?: number };

/**
 * An event of a job in words.
 *
 * @param event - From the index.
 */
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

const amountInReason = /\b(price|highest price|bond) (\d+)\b/g;

/**
 * A reason of the trust policy with amounts in the token's unit.
 *
 * @param reason - From the SDK, in base units.
 * @param format - Writes an amount.
 */
export function reasonInUnits(reason: string, format: (amount: bigint) => string): string {
  return reason.replace(amountInReason, (_, what: string, digits: string) => `${what} ${format(BigInt(digits))}`);
}

/**
 * Words as a sentence.
 *
 * @param words - Without capital and full stop.
 */
export function sentence(words: string): string {
  return `${words.slice(0, 1).toUpperCase()}${words.slice(1)}${/[.!?]$/.test(words) ? "" : "."}`;
}
