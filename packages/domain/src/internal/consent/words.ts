import type { Phrases } from "@quorate/receipt-check/internal/questions";
import type { CodeProblem, LoginProblem } from "./login-problems.ts";
import type { Obstacle } from "./review.ts";

/** The screens that only have a message. */
export type Ending = "sending" | "delayed" | "sent" | "declined" | "ended" | "refused" | "lost" | "failed";

type Title = "startTitle" | "codeTitle" | "shareYes" | "shareNo";
type Field =
  | "question"
  | "asker"
  | "unnamed"
  | "record"
  | "code"
  | "remember"
  | "identifier"
  | "signedInAs"
  | "sentName";
type Reference = "privacy" | "contact";
type Action =
  | "signIn"
  | "useCode"
  | "next"
  | "agree"
  | "decline"
  | "switchAccount"
  | "signOut"
  | "moreTime"
  | "retry"
  | "backTo";
type Sentence =
  | "seeFirst"
  | "checkAddress"
  | "getCode"
  | "ownKey"
  | "recordChanged"
  | "unsent"
  | "signedOut"
  | "idleSoon"
  | "idleLimit"
  | "closingIn"
  | "together"
  | "alsoSent"
  | "forever"
  | "noReason"
  | "stillSignedIn"
  | "ifAgreed"
  | "signOutHere"
  | "signOutTab"
  | "signOutElsewhere";
type Message = readonly [title: string, advice: string];

/** Everything that the consent page says, in one language. "We" is the data provider. */
export type Words = {
  readonly locale: string;
  readonly labels: Readonly<Record<Title | Field | Reference | Action, string>>;
  readonly sentences: Readonly<Record<Sentence, string>>;
  readonly loginProblems: Readonly<Record<LoginProblem, string>>;
  readonly codeProblems: Readonly<Record<CodeProblem, string>>;
  readonly obstacles: Readonly<Record<Obstacle, Message>>;
  readonly endings: Readonly<Record<Ending, Message>>;
  /** Translations of common attributes and identifiers. */
  readonly names: ReadonlyMap<string, string>;
  readonly phrases: Phrases;
};
