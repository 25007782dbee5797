import type { WarningCode } from "@quorate/proofs/internal";
import { getQueryStatus, type QueryStage, type QueryView } from "@quorate/sdk/internal/queries";
import type { Step, Tone } from "../../ui/index.ts";
import type { ReplyStatus } from "./check/workflow.ts";

type BadgeWords = { readonly title: string; readonly tone: Tone | "neutral" };

/** The badge of a question before its payment. */
export const replyBadges: Readonly<Record<ReplyStatus, BadgeWords>> = {
  pending: { title: "Waiting for them", tone: "info" },
  agreed: { title: "They agreed", tone: "info" },
  declined: { title: "No consent", tone: "neutral" },
  expired: { title: "Expired", tone: "neutral" },
};

/** The badge of each stage. */
export const stageBadges: Readonly<Record<QueryStage, BadgeWords>> = {
  prepared: { title: "Not asked yet", tone: "info" },
  sent: { title: "No reply", tone: "warn" },
  refused: { title: "Can't be answered", tone: "bad" },
  quoted: { title: "Not paid yet", tone: "info" },
  asking: { title: "Paying", tone: "info" },
  lapsed: { title: "Expired", tone: "neutral" },
  pending: { title: "Answer on its way", tone: "info" },
  overdue: { title: "Late", tone: "warn" },
  answered: { title: "Answered", tone: "good" },
  expired: { title: "Refunded", tone: "neutral" },
};

const order = ["Consent", "Payment", "Answer"] as const;
const positions = { consent: 0, quote: 1, payment: 1, answer: 2 } as const;

/** The steps of a question, and which one it's at. */
export function questionSteps(view: Pick<QueryView, "stage" | "price">): readonly Step[] {
  const { step, verdict } = getQueryStatus(view);
  const at = verdict === "answered" ? order.length : positions[step];
  const current = verdict === "unanswered" ? "failed" : "current";
  return order.map((title, index) => {
    if (index === at) return { title, state: current };
    return { title, state: index < at ? "done" : "ahead" };
  });
}

/** The answer to a statement in words, as a sentence. */
export function answerSentence(answer: boolean, statement: string): string {
  return answer ? `Yes: ${statement}.` : `No: it is not true that ${statement}.`;
}

/** What a person should think about before they agree. */
export const warningWords: Readonly<Record<WarningCode | "CLOSING_IN", string>> = {
  FIRST_SEEN: "This record is new to you. Agree only if it's right.",
  RENEWED_EARLY:
    "The data provider renewed this record early. That resets its answer limit, and with many answers people can guess the value.",
  BUDGET_TIGHT: "With this question, you reach or exceed this record's answer limit.",
  ROOT_SUPERSEDED: "The data provider has newer records. This question is about the older ones.",
  ABOUT_THE_PAST: "This question is about an earlier day, not today.",
  EXACT_RELATION: "This question is about one exact value, so the answer may give the value away.",
  TELLS_NOTHING_NEW: "Earlier answers already give this one away.",
  CLOSING_IN: "Questions are closing in on the exact value.",
  REVEALS_VALUE: "This answer gives away an exact value, alone or together with earlier answers.",
};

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
    title: "This question isn't for the key you're using",
    advice:
      "Reload this page, and use the wallet or recovery key that your records are linked to. If you replaced your key, give the asker your new link.",
  },
  CONSENT_REFUSED_VERIFIER: {
    title: "An unknown contract would check the proof",
    advice: "It could accept any answer as proven. Don't agree.",
  },
  CONSENT_REFUSED_ROOT: {
    title: "The data provider doesn't stand behind this data",
    advice: "It was never registered, or it was withdrawn, or it's too old. Ask for a new link.",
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
    advice: "Ask the data provider why. If the change is right, accept it under My records.",
  },
  CONSENT_REFUSED_NULLIFIER_KEY: {
    title: "The data provider has a wrong key for you",
    advice: "Don't agree. Ask the data provider to correct it.",
  },
  CONSENT_REFUSED_PATH: {
    title: "Your record isn't ready for questions",
    advice: "The data provider hasn't registered it yet. Ask when it will.",
  },
  RECORD_NOT_FOUND: {
    title: "The data provider has no record of yours that answers this",
    advice: "If you linked your records just now, wait a moment and look again. Otherwise ask the data provider.",
  },
  SUBJECT_NOT_ENROLLED: {
    title: "You haven't linked your records at this data provider",
    advice: "Go to My records and enter the code it gave you.",
  },
};

/**
 * Explains why a consent isn't possible.
 *
 * @returns Undefined for errors that are no refusals.
 */
export function refusalWords(code: string): RefusalWords | undefined {
  return refusals[code];
}
