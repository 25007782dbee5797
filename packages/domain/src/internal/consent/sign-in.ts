import { unixSeconds } from "@quorate/core";
import { NOBODY } from "@quorate/proofs";
import { parseEnrollmentCode } from "@quorate/sdk/queries";
import type { StoredSubject } from "../storage/subjects.ts";
import type { ConsentContext } from "./context.ts";
import type { Cookies } from "./cookies.ts";
import { type Link, matchPerson } from "./links.ts";

/** Why a code wasn't accepted. */
export type CodeProblem = "codeMalformed" | "codeUnknown" | "codeNoIdentity" | "codeOtherPerson";

/** Who is signed in for a link. `subject` is undefined if their login matches nobody on file. */
export function findSession(
  { subjects, clock }: ConsentContext,
  link: Link,
  cookies: Cookies,
): { readonly subject: StoredSubject | undefined } | undefined {
  const login = cookies.get("login");
  if (login?.secret === link.secret) return { subject: subjects.byReference(login.reference) };

  const code = cookies.get("code");
  return code === undefined ? undefined : subjects.byCode(code, unixSeconds(clock));
}

/** Signs a browser in with a single-use code. As in every enrollment, the ID details must match: here, the link's. */
export async function redeemCode(
  context: ConsentContext,
  link: Link,
  cookies: Cookies,
  typed: string,
): Promise<CodeProblem | undefined> {
  const { subjects, clock } = context;
  let code: string;
  try {
    code = parseEnrollmentCode(typed);
  } catch {
    return "codeMalformed";
  }

  const findOwner = (): StoredSubject | undefined => {
    const found = subjects.byCode(code, unixSeconds(clock));
    return found?.isUsed === false ? found.subject : undefined;
  };
  const subject = findOwner();
  if (subject === undefined) return "codeUnknown";
  if (subject.person === NOBODY) return "codeNoIdentity";

  const match = await matchPerson(context, link, subject);
  // A concurrent request may have used the code, or its last attempt.
  if (findOwner() === undefined) return "codeUnknown";
  if (match === "other") {
    subjects.failCode(code);
    return "codeOtherPerson";
  }

  subjects.useCode(subject.id);
  cookies.clear("login");
  cookies.set("code", code);
  return undefined;
}
