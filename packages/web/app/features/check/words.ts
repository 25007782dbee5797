import type { CheckStep, JudgedReceipt } from "@quorate/receipt-check";
import { judgeReceipt, type ReceiptFacts, type ReceiptJudgment } from "@quorate/receipt-check/verdict";

/** Whether a receipt is about the person whose ID details were typed; `open` while none were, `nobody` where the record has none. */
export type Whose = "theirs" | "another" | "open" | "nobody";

/** The verdict, with how it looks and what to do next. */
export type Headline = ReceiptJudgment & { readonly tone: "good" | "info" | "warn" | "bad"; readonly advice: string };

/** The verdict on a checked receipt, given the ID details that are typed now. */
export function headlineOf({ facts, statement }: Pick<JudgedReceipt, "facts" | "statement">, whose: Whose): Headline {
  const judged = judgeReceipt(withPerson(facts, whose), statement);
  switch (judged.verdict) {
    case "accepted":
      // Green says yes at a glance.
      return { ...judged, tone: judged.isYes ? "good" : "info", advice: "Check that this is the question you meant." };
    case "untrusted":
      return { ...judged, tone: "warn", advice: "A proof only shows what the data provider has on record." };
    case "unspecified":
      return whose === "nobody"
        ? { ...judged, tone: "warn", advice: "Rely on it only if you know from elsewhere who it's about." }
        : { ...judged, tone: "warn", advice: "Type the ID details above to see if it's theirs." };
    case "unanchored":
    case "unknown":
      return { ...judged, tone: "warn", advice: "Try again, or check the network in Settings." };
    case "refused":
      return facts.refusal === undefined
        ? { ...judged, tone: "bad", advice: "It's about someone else, or the ID details have a typo." }
        : { ...judged, tone: "bad", advice: "Ask for a new one." };
    default:
      return judged.verdict satisfies never;
  }
}

function withPerson(facts: ReceiptFacts, whose: Whose): ReceiptFacts {
  if (facts.refusal !== undefined) return facts;
  if (whose === "another") return { ...facts, person: "other" };
  return facts.chain === "unknown" ? facts : { ...facts, person: whose === "theirs" ? "expected" : "open" };
}

/**
 * What to do about a part of a check.
 *
 * @param step - Decided part.
 * @returns Empty when nothing is to be done.
 */
export function adviceOf({ code }: Pick<CheckStep, "code">): string {
  return code === "RECEIPT_PROVIDER" ? "If you trust it, say so above." : "";
}
