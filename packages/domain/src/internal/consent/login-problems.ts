/**
 * Why a sign-in failed. Only the operator can mend a `setup`. A `stale` login reused an open session, and a `slow` one
 * arrived too long after the password.
 */
export const LOGIN_PROBLEMS = ["setup", "stale", "slow", "other"] as const;

export type LoginProblem = (typeof LOGIN_PROBLEMS)[number];

/** Why a code wasn't accepted. */
export type CodeProblem = "codeMalformed" | "codeUnknown" | "codeNoIdentity" | "codeOtherPerson";

/** A sign-in that the issuer would allow, but this server doesn't. */
export class LoginRefused extends Error {
  readonly kind: LoginProblem;

  constructor(kind: LoginProblem, message: string) {
    super(message);
    this.kind = kind;
  }
}
