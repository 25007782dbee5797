import type { CheckStep, JudgedReceipt } from "@quorate/receipt-check/internal";
import { refusalWords } from "@quorate/receipt-check/internal/questions";
import { judgeReceipt, type ReceiptFacts, type ReceiptJudgment } from "@quorate/receipt-check/internal/verdict";

/** Whether a receipt is about the person whose ID details were typed; `open` while none were, `nobody` where the record has none. */
export type Whose = "theirs" | "another" | "open" | "nobody";

/** The verdict, with how it looks and what to do next. */
export type Headline = ReceiptJudgment & { readonly tone: "good" | "info" | "warn" | "bad"; readonly advice: string };

/** The verdict on a checked receipt, given the ID details that are typed now. */
export function getHeadline({ facts, statement }: Pick<JudgedReceipt, "facts" | "statement">, whose: Whose): Headline {
  const judged = judgeReceipt(withPerson(facts, whose), statement);
  const isForgeable = "keyRisk" in facts && ["accepted", "untrusted"].includes(judged.verdict);
  if (isForgeable) return { ...judged, tone: "warn", advice: "Don't base a real decision on it." };

  switch (judged.verdict) {
    case "accepted":
      // Green says yes at a glance.
      return { ...judged, tone: judged.isYes ? "good" : "info", advice: "Check that this is the question you meant." };
    case "untrusted":
      return { ...judged, tone: "warn", advice: "A proof only shows what the data provider has on record." };
    case "unspecified":
      return whose === "nobody"
        ? { ...judged, tone: "warn", advice: "Rely on it only if you know from elsewhere who it's about." }
        : { ...judged, tone: "warn", advice: "Type the ID details below to see if it's theirs." };
    case "unanchored":
    case "unknown":
      return { ...judged, tone: "warn", advice: "Try again, or check the network in Settings." };
    case "refused":
      if (facts.refusal === "RECEIPT_TEST_KEYS")
        return { ...judged, tone: "bad", advice: "Don't base a real decision on it." };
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

const stepWords: Readonly<Record<CheckStep["id"], { readonly title: string; readonly meaning: string }>> = {
  here: { title: "Computed here", meaning: "The proof is valid, and the answer belongs to exactly this question." },
  chain: {
    title: "Compared with the chain",
    meaning: "The chain has this answer to this question, and the data provider hasn't withdrawn its records.",
  },
  verifier: { title: "Checked by the verifier on chain", meaning: "The contract that checks proofs accepts this one." },
  provider: { title: "Who vouches for it", meaning: "You trust the data provider that it names." },
  expected: { title: "What you expect", meaning: "It answers your question." },
};

/** A step of the check in the reader's language. The worker that runs it only speaks English. */
export function describeStep({ id, state, code = "" }: Pick<CheckStep, "id" | "state" | "code">): {
  readonly title: string;
  readonly meaning: string;
} {
  if (state === "refused") return refusalWords(code);
  if (state === "passed") return stepWords[id];
  return { ...stepWords[id], meaning: state === "skipped" ? "Not checked." : "The chain gave no reliable answer." };
}
