import type { OutboxItem } from "@quorate/service";
import type { StoredQuestion } from "./questions.ts";

/** What is next for a question whose transaction ended. */
export type NextAction =
  /** Nothing: it hasn't ended, or an event tells the rest. */
  | "wait"
  /** The same again, at once or after a pause. */
  | "send-now"
  | "send-later"
  /** Another proof, or one for another use of the record's budget. */
  | "prove"
  | "turn-use"
  | "give-up";

/** Why a transaction ended without effect. */
export function getFailureCause({ reason }: OutboxItem): string {
  return reason?.errorName ?? reason?.code ?? "UNKNOWN";
}

/**
 * What the end of a transaction means for its question.
 *
 * @param question With the transaction.
 * @param item The transaction.
 * @param facts Last final block; whether the time for another answer is over.
 */
export function decideNextAction(
  { phase }: Pick<StoredQuestion, "phase">,
  item: OutboxItem,
  { finalBlock, isLate }: { readonly finalBlock: number; readonly isLate: boolean },
): NextAction {
  if (item.status === "mined") {
    // The event is applied when its block is final. Still open after that: a batch skipped it.
    const isFinal = item.blockNumber !== undefined && item.blockNumber <= finalBlock;
    return isFinal && phase === "proven" ? "send-now" : "wait";
  }
  if (item.status !== "reverted" && item.status !== "abandoned") return "wait";
  const cause = getFailureCause(item);
  // Somebody else answered or expired it; the event tells.
  if (cause === "QuestionNotPending") return "wait";
  if (phase === "expiring") return "send-later";
  // Whatever a node says, there is time until the deadline: it may lie, and the others be silent. Giving up early saves
  // no bond.
  if (cause === "EXPIRED" || isLate) return "give-up";
  if (cause === "NullifierUsed") return "turn-use";
  return cause === "ProofRefused" ? "prove" : "send-later";
}
