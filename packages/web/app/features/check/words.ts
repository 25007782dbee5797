import type { CheckedReceipt, CheckStep } from "../../../src/receipt-check/index.ts";

/** Whether a receipt is about the person whose ID details were typed; `open` while none were, `nobody` where the record has none. */
export type Whose = "theirs" | "another" | "open" | "nobody";

/** What a check comes to, for people. */
export type Headline = {
  readonly tone: "good" | "info" | "warn" | "bad";
  readonly title: string;
  readonly words: string;
};

/**
 * What a check comes to.
 *
 * @param checked - Receipt that was checked.
 * @param whose - Whom it is about.
 */
export function headlineOf({ verdict, answer, steps }: CheckedReceipt, whose: Whose): Headline {
  if (verdict !== "refused" && whose === "another") {
    return {
      tone: "bad",
      title: "This receipt isn't theirs",
      words: "It's about someone else, or the ID details have a typo.",
    };
  }
  switch (verdict) {
    case "accepted":
      if (whose === "open") {
        return {
          tone: "warn",
          title: "The proof is good. Is it theirs?",
          words: "Type the ID details above to find out.",
        };
      }
      if (whose === "nobody") {
        return {
          tone: "warn",
          title: "The proof is good, but nobody knows whose it is",
          words: "Rely on it only if you know from elsewhere who it's about.",
        };
      }
      return {
        // Green says yes at a glance.
        tone: answer === false ? "info" : "good",
        title: answer === false ? "The receipt is good, and the answer is no" : "The receipt is good",
        words: "This browser and the chain both confirm it, and you trust the data provider.",
      };
    case "untrusted":
      return {
        tone: "warn",
        title: "The proof is good. Do you trust the data provider?",
        words:
          "This browser and the chain both confirm it. But a proof only shows what the data provider has on record.",
      };
    case "unspecified":
      return {
        tone: "warn",
        title: "The proof is good. Is it what you asked for?",
        words: "Read the question, and check who it's about.",
      };
    case "unanchored":
      return {
        tone: "warn",
        title: "The proof is good, but the chain wasn't asked",
        words: "So nobody has confirmed that the data provider gave this answer.",
      };
    case "unknown":
      return {
        tone: "warn",
        title: "The check isn't finished",
        words: "The proof is good, but the chain didn't respond. Try again.",
      };
    case "refused": {
      const refused = steps.find(({ state }) => state === "refused");
      return {
        tone: "bad",
        title: `Don't rely on this receipt: ${lowerFirst(refused?.title ?? "it can't be checked")}`,
        words: "Ask for a new one.",
      };
    }
    default:
      return verdict satisfies never;
  }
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

function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}
