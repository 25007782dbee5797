import { unixSeconds } from "@quorate/core/internal";
import { NOBODY } from "@quorate/proofs/internal";
import { parseEnrollmentCode } from "@quorate/sdk/internal/queries";
import type { SignIn } from "../storage/consent-log.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import { DOUBLE_TAP_S, type Link, matchPerson } from "./links.ts";
import type { CodeProblem } from "./login-problems.ts";
import { signOut } from "./sign-out.ts";
import type { Visit } from "./visit.ts";

type SignedIn = {
  /** Undefined if their login matches nobody on file. */
  readonly subject: StoredSubject | undefined;
  readonly signIn: Exclude<SignIn, { method: "own key" }>;
  /** Whether they chose to stay signed in on this device, which needs no session. */
  readonly isRemembered: boolean;
};

/** Who is signed in for a link. */
export function findSignIn({ subjects, clock, cookies, sessions }: Visit, link: Link): SignedIn | undefined {
  const { login, code: redeemed } = sessions.find(link.secret) ?? {};
  if (login !== undefined) {
    const subject = subjects.byLogin(login.reference, unixSeconds(clock));
    return { subject, signIn: { method: "login", ...login }, isRemembered: false };
  }

  const code = redeemed ?? cookies.get("device");
  const subject = code === undefined ? undefined : subjects.byCode(code, unixSeconds(clock))?.subject;
  const isRemembered = redeemed === undefined;
  return subject && { subject, signIn: { method: "code", reference: subject.reference }, isRemembered };
}

/** Signs a browser in with a single-use code. As in every enrollment, the ID details must match: here, the link's. */
export async function redeemCode(visit: Visit, link: Link, form: URLSearchParams): Promise<CodeProblem | undefined> {
  const { subjects, clock, cookies, sessions } = visit;
  let code: string;
  try {
    code = parseEnrollmentCode(form.get("code") ?? "");
  } catch {
    return "codeMalformed";
  }

  const findOwner = (): StoredSubject | undefined => {
    const found = subjects.byCode(code, unixSeconds(clock));
    const isDoubleTap = unixSeconds(clock) < (link.redeemed.get(code) ?? 0) + DOUBLE_TAP_S;
    return found?.isUsed === false || isDoubleTap ? found?.subject : undefined;
  };
  const subject = findOwner();
  if (subject === undefined) return "codeUnknown";
  if (subject.person === NOBODY) return "codeNoIdentity";

  // A link is one guess at the ID details, so an asker's typo costs one attempt.
  const isNewGuess = !link.matches.has(subject.person);
  const match = await matchPerson(visit, link, subject);
  // A concurrent request may have used the code, or its last attempt.
  if (findOwner() === undefined) return "codeUnknown";
  if (match === "other") {
    if (isNewGuess) subjects.failCode(code);
    return "codeOtherPerson";
  }

  subjects.useCode(subject.id);
  if (!link.redeemed.has(code)) link.redeemed.set(code, unixSeconds(clock));

  signOut(visit);
  if (form.has("remember")) cookies.set("device", code);
  else sessions.start({ secret: link.secret, code });
  return undefined;
}
