import type { OutboxItem } from "@quorate/service/internal";
import type { StoredQuestion } from "../storage/questions.ts";

/** What to do after a question's transaction ends. */
export type NextAction =
  /** Nothing: it's still pending, or an event will follow. */
  | "wait"
  /** Resend it, immediately or after a delay. */
  | "send-now"
  | "send-later"
  /** Generate a new proof, possibly for another index of the record's budget. */
  | "prove"
  | "turn-use"
  | "give-up";

/** Why a transaction ended without effect. */
export function getFailureCause({ reason }: OutboxItem): string {
  return reason?.errorName ?? reason?.code ?? "UNKNOWN";
}

/**
 * Decides what to do with a question, given its transaction's outcome.
 *
 * @param facts The last final block, and whether it's too late for another attempt.
 */
export function decideNextAction(
  { phase }: Pick<StoredQuestion, "phase">,
  item: OutboxItem,
  { finalBlock, isLate }: { readonly finalBlock: number; readonly isLate: boolean },
): NextAction {
  if (item.status === "mined") {
    // Events are applied once their block is final. If the question is still open then, a batch skipped it.
    const isFinal = item.blockNumber !== undefined && item.blockNumber <= finalBlock;
    return isFinal && phase === "proven" ? "send-now" : "wait";
  }
  if (item.status !== "reverted" && item.status !== "abandoned") return "wait";
  const cause = getFailureCause(item);
  // Someone else answered or expired it, and the event will follow.
  if (cause === "QuestionNotPending") return "wait";
  if (phase === "expiring") return "send-later";
  // Keep trying until the deadline: one endpoint may be lying while the others are silent, and giving up early saves no
  // bond.
  if (cause === "EXPIRED" || isLate) return "give-up";
  if (cause === "NullifierUsed") return "turn-use";
  return cause === "ProofRefused" ? "prove" : "send-later";
}
