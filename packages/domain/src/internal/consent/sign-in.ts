import { unixSeconds } from "@quorate/core/internal";
import { NOBODY } from "@quorate/proofs/internal";
import { parseEnrollmentCode } from "@quorate/sdk/internal/queries";
import type { SignIn } from "../storage/consent-log.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import type { ConsentContext } from "./context.ts";
import type { Cookies } from "./cookies.ts";
import { type Link, matchPerson } from "./links.ts";

/** Why a code wasn't accepted. */
export type CodeProblem = "codeMalformed" | "codeUnknown" | "codeNoIdentity" | "codeOtherPerson";

/** A browser drops the first response to a form that's submitted twice, and so its cookie. */
const DOUBLE_TAP_S = 10;

/** Ends every kind of session on this page. */
export function signOut(cookies: Cookies): void {
  for (const name of ["login", "code", "device", "ending"] as const) cookies.clear(name);
}

/** Who is signed in for a link. `subject` is undefined if their login matches nobody on file. */
export function findSession(
  { subjects, clock }: ConsentContext,
  link: Link,
  cookies: Cookies,
):
  | { readonly subject: StoredSubject | undefined; readonly signIn: Exclude<SignIn, { method: "own key" }> }
  | undefined {
  const login = cookies.get("login");
  if (login?.secret === link.secret && login.account !== undefined) {
    const { reference, account } = login;
    return {
      subject: subjects.byLogin(reference, unixSeconds(clock)),
      signIn: { method: "login", reference, ...account },
    };
  }

  const redeemed = cookies.get("code");
  const code = redeemed?.secret === link.secret ? redeemed.code : cookies.get("device");
  const subject = code === undefined ? undefined : subjects.byCode(code, unixSeconds(clock))?.subject;
  return subject && { subject, signIn: { method: "code", reference: subject.reference } };
}

/** Signs a browser in with a single-use code. As in every enrollment, the ID details must match: here, the link's. */
export async function redeemCode(
  context: ConsentContext,
  link: Link,
  cookies: Cookies,
  form: URLSearchParams,
): Promise<CodeProblem | undefined> {
  const { subjects, clock } = context;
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
  const match = await matchPerson(context, link, subject);
  // A concurrent request may have used the code, or its last attempt.
  if (findOwner() === undefined) return "codeUnknown";
  if (match === "other") {
    if (isNewGuess) subjects.failCode(code);
    return "codeOtherPerson";
  }

  subjects.useCode(subject.id);
  if (!link.redeemed.has(code)) link.redeemed.set(code, unixSeconds(clock));

  signOut(cookies);
  if (form.has("remember")) cookies.set("device", code);
  else cookies.set("code", { secret: link.secret, code });
  return undefined;
}
