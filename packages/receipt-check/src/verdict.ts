// The one verdict on a receipt: the SDK, the element, the command line and the web app all show what `judgeReceipt`
// returns.
import { refusalWords } from "./words.ts";

/**
 * The result of a check. `accepted`: it meets all criteria. `untrusted`: valid, but from a data provider that you don't
 * trust, or with unsafe keys. `unspecified`: valid, but no statement or person was specified. `unanchored`: valid as
 * far as can be checked offline. `unknown`: the chain gave no reliable response. `refused`: a check failed.
 */
export type CheckVerdict = "accepted" | "untrusted" | "unspecified" | "unanchored" | "unknown" | "refused";

/** Why proofs might be forged. {@link describeKeyRisk} explains each. */
export type KeyRisk = "test-keys" | "development-phase-1" | "one-contributor" | "unknown-phase-1" | "unknown-origin";

/** Whether the chain confirmed a receipt's `transaction`. The answer doesn't depend on it. */
export type TransactionState = "confirmed" | "unchecked";

/** What a check of a receipt established, and what it left open. */
export type ReceiptFacts =
  | {
      /** Error code of the first check that failed. */
      readonly refusal: string;
      readonly chain?: undefined;
    }
  | {
      readonly refusal?: undefined;
      /** It was asked, and gave no reliable answer. */
      readonly chain: "unknown";
      readonly person?: "other" | undefined;
    }
  | {
      readonly refusal?: undefined;
      /** What the proof says about the receipt's own statement. Show it only as `judgeReceipt` returns it. */
      readonly answer: boolean;
      /** `one-endpoint`: confirmed by the only RPC endpoint that was named. */
      readonly chain: "confirmed" | "one-endpoint" | "not-asked";
      readonly isProviderTrusted: boolean;
      /** `any`: the reader accepts any question. `open`: the reader named none. */
      readonly question: "expected" | "any" | "open";
      /** Likewise, for the ID details. `other`: they were compared, and differ. */
      readonly person: "expected" | "any" | "open" | "other";
      /** False for a record that isn't tied to anyone's ID. */
      readonly hasIdDetails: boolean;
      /** Set if the receipt names one. */
      readonly transaction?: TransactionState | undefined;
      /** Set if its proof might be forged. */
      readonly keyRisk?: KeyRisk | undefined;
      /** Whether the reader accepts test keys. That covers no other risk. */
      readonly acceptsTestKeys?: boolean | undefined;
    };

/** What a checker may say about a receipt. */
export type ReceiptJudgment = {
  readonly verdict: CheckVerdict;
  /** Accepted, and the answer is yes: the one thing to act on. */
  readonly isYes: boolean;
  /** What the receipt claims. Undefined when it's refused or the chain couldn't confirm it. */
  readonly answer: boolean | undefined;
  /** The first thing to show. It names everything that isn't known. */
  readonly sentence: string;
  /** The answer in words: "Yes" or "No" only when accepted, otherwise as a claim. Undefined when `answer` is. */
  readonly answerSentence: string | undefined;
};

/**
 * Makes the verdict on a receipt.
 *
 * @param facts From `checkReceipt` or `verifyReceipt`.
 * @param statement The receipt's question in words, from `describeStatement`.
 */
export function judgeReceipt(facts: ReceiptFacts, statement?: string | undefined): ReceiptJudgment {
  if (facts.refusal !== undefined) return refuse(facts.refusal);
  if (facts.person === "other") return refuse("RECEIPT_PERSON");
  if (facts.chain === "unknown")
    return withoutAnswer("unknown", "The receipt couldn't be confirmed, because the chain gave no reliable answer.");
  const { answer, keyRisk } = facts;
  const verdict = classify(facts);
  const isAccepted = verdict === "accepted";
  const summary = summarize(isAccepted, answer, listUnknowns(facts));
  const sentences = keyRisk === undefined ? [summary] : [describeKeyRisk(keyRisk), summary];
  // Without the chain, the summary already says that nothing was checked there.
  if (facts.transaction === "unchecked" && facts.chain !== "not-asked")
    sentences.push("Its transaction hash is unchecked, and may be wrong.");
  return {
    verdict,
    isYes: isAccepted && answer,
    answer,
    sentence: sentences.join(" "),
    answerSentence: statement === undefined ? undefined : describeAnswer(isAccepted, answer, statement),
  };
}

/** Whether the verdict's sentence names something unknown that the answer depends on. */
export function hasCaveats(facts: ValidFacts): boolean {
  return listUnknowns(facts).length > 0;
}

/** The warning to show wherever such keys are used. */
export function describeKeyRisk(risk: KeyRisk): string {
  switch (risk) {
    case "test-keys":
      return "Test keys: answers can be forged by anyone.";
    case "development-phase-1":
      return "Unsafe keys: their ceremony used the development phase 1, so answers can be forged.";
    case "one-contributor":
      return "Unsafe keys: their ceremony had only one contributor, who can forge answers.";
    case "unknown-phase-1":
      return "The keys may be unsafe: their ceremony used an unknown phase 1.";
    case "unknown-origin":
      return "The keys may be unsafe: nothing says who made them.";
    default:
      return risk satisfies never;
  }
}

/** The facts of a receipt whose proof is valid, and that the chain didn't contradict or leave unanswered. */
export type ValidFacts = Extract<ReceiptFacts, { readonly answer: boolean }>;

function refuse(code: string): ReceiptJudgment {
  const { title } = refusalWords(code);
  // The web app translates this file, and shows this reason most often.
  const reason =
    code === "RECEIPT_PERSON" ? "it doesn't match the ID details" : title.charAt(0).toLowerCase() + title.slice(1);
  return withoutAnswer("refused", `Don't rely on this receipt: ${reason}.`);
}

function withoutAnswer(verdict: CheckVerdict, sentence: string): ReceiptJudgment {
  return { verdict, isYes: false, answer: undefined, sentence, answerSentence: undefined };
}

function hasUnacceptedKeys({ keyRisk, acceptsTestKeys }: ValidFacts): boolean {
  return keyRisk !== undefined && !(keyRisk === "test-keys" && acceptsTestKeys);
}

function classify(facts: ValidFacts): CheckVerdict {
  const { chain, isProviderTrusted, question, person } = facts;
  if (chain === "not-asked") return "unanchored";
  if (!isProviderTrusted || hasUnacceptedKeys(facts)) return "untrusted";
  return question === "open" || person === "open" ? "unspecified" : "accepted";
}

function listUnknowns(facts: ValidFacts): readonly string[] {
  const { chain, isProviderTrusted, question, person, hasIdDetails } = facts;
  const unknowns: string[] = [];
  if (hasUnacceptedKeys(facts)) unknowns.push("it might be forged");
  // Without the chain, anyone can prove anything about records of their own, and name any data provider.
  if (chain === "not-asked") unknowns.push("the chain wasn't asked whether the data provider gave this answer");
  if (chain === "one-endpoint") unknowns.push("only one connection to the chain confirmed it");
  if (!isProviderTrusted) unknowns.push("you haven't said that you trust its data provider");
  if (!hasIdDetails) unknowns.push("it isn't tied to anyone's ID details");
  else if (person !== "expected") unknowns.push("you haven't compared the person's ID details");
  if (question === "open") unknowns.push("you haven't said which question you expect");
  return unknowns;
}

function summarize(isAccepted: boolean, answer: boolean, unknowns: readonly string[]): string {
  const last = unknowns.at(-1);
  if (last === undefined) return answer ? "The receipt is good." : "The receipt is good, and its answer is no.";
  const others = unknowns.slice(0, -1).join(", ");
  const all = others === "" ? last : `${others}, and ${last}`;
  if (!isAccepted) return `The proof is valid, but ${all}.`;
  return answer ? `The receipt is good, but ${all}.` : `The receipt is good and its answer is no, but ${all}.`;
}

function describeAnswer(isAccepted: boolean, answer: boolean, statement: string): string {
  if (isAccepted) return answer ? `Yes: ${statement}.` : `No: it is not true that ${statement}.`;
  return answer ? `It claims that ${statement}.` : `It denies that ${statement}.`;
}
