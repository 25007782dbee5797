import { type JobEvent, type JobStatus, Outcome, Role, JobStatus as statuses } from "@quorate/core";
import type { SeatState } from "@quorate/sdk";
import { type BondFate, getJobOutcome } from "@quorate/sdk/jobs";
import type { Word } from "../../../parts/verdicts.ts";

const seatStates: Readonly<Record<SeatState, Word>> = {
  waiting: { text: "computing", tone: "info" },
  standby: { text: "standing by", tone: "neutral" },
  committed: { text: "answer locked in", tone: "info" },
  declined: { text: "declined", tone: "warn" },
  late: { text: "late", tone: "bad" },
  replaced: { text: "replaced", tone: "warn" },
  opened: { text: "answer shown", tone: "good" },
  released: { text: "released", tone: "neutral" },
};

/**
 * Where a place stands.
 *
 * @param state - From the SDK.
 */
export function seatWord(state: SeatState): Word {
  return seatStates[state];
}

/** Bond fates for people. */
export const bondWords: Readonly<Record<BondFate, Word>> = {
  returned: { text: "bond returned", tone: "neutral" },
  burnt: { text: "bond lost", tone: "bad" },
  quarantined: { text: "bond on hold", tone: "bad" },
};

/**
 * What was answered, in words.
 *
 * @param outcome - From an opening.
 */
export function outcomeWords(outcome: number): string {
  if (outcome === Outcome.Ok) return "a result";
  if (outcome === Outcome.Failed) return "the program failed";
  return outcome === Outcome.Report ? "could not compute" : "nothing that counts";
}

/**
 * Roles of an offer, in words.
 *
 * @param roles - Bits of `Role`.
 */
export function roleWords(roles: number): string {
  const titles = [
    ...(roles & Role.Seat ? ["seat"] : []),
    ...(roles & Role.Spare ? ["spare"] : []),
    ...(roles & Role.Shadow ? ["non-voting"] : []),
  ];
  return titles.join(", ") || "none";
}

const statusWordsBy: Readonly<Record<JobStatus, Word>> = {
  [statuses.None]: { text: "not open", tone: "neutral" },
  [statuses.Committing]: { text: "computing", tone: "info" },
  [statuses.Revealing]: { text: "comparing answers", tone: "info" },
  [statuses.Settleable]: { text: "finishing", tone: "warn" },
  [statuses.Accepted]: { text: "done", tone: "good" },
  [statuses.Inconclusive]: { text: "no agreement", tone: "warn" },
};

/**
 * Status of a job in a word or two.
 *
 * @param status - Of the job.
 */
export function statusWord(status: JobStatus): Word {
  return statusWordsBy[status];
}

/**
 * How a job ended.
 *
 * @param settled - Of its facts.
 */
export function endWord({ status, outcome }: { readonly status: JobStatus; readonly outcome: number }): Word {
  const isResult = ["result", "inconclusive"].includes(getJobOutcome({ outcome }));
  return isResult ? statusWord(status) : { text: outcomeWords(outcome), tone: "bad" };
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
      return { text: `showed its answer: ${outcomeWords(event.args.outcome)}.`, place: event.args.place };
    case "OpeningSkipped":
      return { text: "showed an answer that doesn't count.", place: event.args.place };
    case "JobSettled":
      return {
        text:
          event.args.status === statuses.Accepted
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
