import { getQueryStatus, type QueryStage, type QueryView } from "@quorate/sdk/queries";
import type { Step, Tone } from "../../ui/index.ts";

/** A stage for people. */
export type StageWords = {
  readonly title: string;
  readonly tone: Tone | "neutral";
  /** What happens next, and by whom. */
  readonly next: string;
};

const stages: Readonly<Record<QueryStage, StageWords>> = {
  prepared: {
    title: "Waiting for consent",
    tone: "info",
    next: "Ask the person. Nothing has gone to the data provider yet, and you haven't paid.",
  },
  sent: {
    title: "No reply",
    tone: "warn",
    next: "The data provider may or may not have your question. Send it again. It counts only once.",
  },
  refused: {
    title: "Can't be answered",
    tone: "bad",
    next: "The data provider can't answer, and never says why. You haven't paid. The person can ask it for the reason.",
  },
  quoted: {
    title: "Price offered",
    tone: "info",
    next: "The data provider promises an answer at this price. You haven't paid yet.",
  },
  asking: {
    title: "Paying",
    tone: "info",
    next: "Your payment may be on its way. Continue below: the app looks for it first, so you never pay twice.",
  },
  lapsed: {
    title: "Expired",
    tone: "neutral",
    next: "Time ran out, so there's no answer. You haven't paid. You can ask again.",
  },
  pending: {
    title: "Answer on its way",
    tone: "info",
    next: "The contract is holding your payment while the data provider proves its answer. That takes about half a minute.",
  },
  overdue: {
    title: "Late",
    tone: "warn",
    next: "The data provider didn't answer in time and loses its bond. Take your payment back.",
  },
  answered: { title: "Answered", tone: "good", next: "Here's your answer, with a proof you can show others." },
  expired: {
    title: "Refunded",
    tone: "neutral",
    next: "The data provider didn't answer. Your payment is back in your available balance for questions.",
  },
};

/**
 * A stage in words.
 *
 * @param stage - Of a question.
 */
export function stageWords(stage: QueryStage): StageWords {
  return stages[stage];
}

const order = ["Question", "Consent", "Price", "Payment", "Answer"] as const;
const positions = { consent: 1, quote: 2, payment: 3, answer: 4 } as const;

/**
 * The steps of a question.
 *
 * @param view - Undefined while the question is being written.
 */
export function questionSteps(view: Pick<QueryView, "stage" | "price"> | undefined): readonly Step[] {
  const status = view && getQueryStatus(view);
  const at = status === undefined ? 0 : status.verdict === "answered" ? order.length : positions[status.step];
  const current = status?.verdict === "unanswered" ? "failed" : "current";
  return order.map((title, index) => ({ title, state: index < at ? "done" : index > at ? "ahead" : current }));
}

/**
 * An answer as a sentence.
 *
 * @param answer - Whether the statement holds.
 * @param statement - In words, as `annual income is at least 104 250 USD on 2026-11-22`.
 */
export function answerSentence(answer: boolean, statement: string): string {
  return answer ? `Yes: ${statement}.` : `No: it is not true that ${statement}.`;
}

/** Why a question can't be agreed to: what is wrong, and what to do. */
export type RefusalWords = { readonly title: string; readonly advice: string };

const refusals: Readonly<Record<string, RefusalWords>> = {
  CONSENT_REFUSED_MARKET: {
    title: "This question is for another network",
    advice: "If you use that network, choose it in Settings. Otherwise don't agree.",
  },
  CONSENT_REFUSED_DATASET: {
    title: "The question describes the data in its own way",
    advice:
      "That isn't how the data provider registered it, so nobody knows what it means. Don't agree. Tell the asker.",
  },
  CONSENT_REFUSED_KEY: {
    title: "The question is too old, or its key isn't valid",
    advice: "Ask for a new link.",
  },
  CONSENT_REFUSED_SUBJECT: {
    title: "This question isn't about the wallet you're using",
    advice: "Connect the wallet you enrolled with. If you only have this one, the question is about someone else.",
  },
  CONSENT_REFUSED_VERIFIER: {
    title: "An unknown contract would check the proof",
    advice: "It could accept any answer as proven. Don't agree.",
  },
  CONSENT_REFUSED_ROOT: {
    title: "The data provider doesn't stand behind this data",
    advice: "It was never published, or it was withdrawn, or it's too old. Ask for a new link.",
  },
  CONSENT_REFUSED_STATEMENT: {
    title: "Nobody can answer this question",
    advice: "It has no real content, or it's about a day or a value the data doesn't cover.",
  },
  CONSENT_REFUSED_PERSON: {
    title: "The asker typed ID details that don't match your record",
    advice: "It may be a typo. Ask them to check name, birth date and document number.",
  },
  CONSENT_REFUSED_RECORD: {
    title: "Your record can't answer this question",
    advice: "It may not be valid on that day. Look at your records, or ask the data provider.",
  },
  CONSENT_REFUSED_RECORD_CHANGED: {
    title: "Your record has changed since you last saw it",
    advice: "Ask the data provider why. If the change is right, accept it under “Your data”.",
  },
  CONSENT_REFUSED_NULLIFIER_KEY: {
    title: "The data provider has a wrong key for you",
    advice: "Don't agree. Ask the data provider to correct it.",
  },
  CONSENT_REFUSED_PATH: {
    title: "Your record isn't in the published data",
    advice: "Nothing can be proved from it yet. Ask the data provider when it will publish.",
  },
  RECORD_NOT_FOUND: {
    title: "The data provider hasn't published a record that answers this",
    advice: "If you enrolled just now, wait a moment and look again. Otherwise ask the data provider.",
  },
  SUBJECT_NOT_ENROLLED: {
    title: "You haven't enrolled with this data provider here",
    advice: "Go to My records and enter the code it gave you.",
  },
};

/**
 * Why nothing can be consented to.
 *
 * @param code - Of the error.
 * @returns Undefined for errors that are no refusals.
 */
export function refusalWords(code: string): RefusalWords | undefined {
  return refusals[code];
}
