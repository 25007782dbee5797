// Decides what each request to the consent page leads to.
import { unixSeconds } from "@quorate/core/internal";
import type { ConsentContext } from "./context.ts";
import type { Cookies, Decision } from "./cookies.ts";
import { agree, decline } from "./decide.ts";
import { findLinkKey, type Link } from "./links.ts";
import { logView } from "./log-view.ts";
import { classifyLoginError, type Login, type LoginAccount, type Logout, readRefusal } from "./login.ts";
import { LOGIN_PROBLEMS } from "./login-problems.ts";
import { reviewLink } from "./review.ts";
import type { Screen } from "./screens.ts";
import { findSession, redeemCode, signOut } from "./sign-in.ts";

/** One request. */
export type Visit = ConsentContext & { readonly login: Login | undefined; readonly cookies: Cookies };

/** A screen, or a redirect. The page's own URLs are relative, so that it works behind a path prefix. */
export type Step = Screen | { readonly kind: "redirect"; readonly url: string };

/** How long the page keeps reloading while a consent is on its way. */
const MAX_WAIT_S = 600;

/** Opens a link. */
export async function showLink(visit: Visit, link: Link, query: URLSearchParams): Promise<Step> {
  const { cookies } = visit;
  const session = findSession(visit, link, cookies);
  const reply = visit.replies.find(link.secret);
  const decision = findOwnDecision(visit, link);

  if (reply?.agreement !== undefined && !reply.isSent && decision === "agreed") {
    const isLate = unixSeconds(visit.clock) > reply.agreement.agreedAt + MAX_WAIT_S;
    return { kind: isLate ? "delayed" : "sending", link };
  }
  if (decision !== undefined) return showOutcome(visit, link, decision, query.has(decision));

  // Others who have the link don't learn which decision ended it.
  if (!isOpen(visit, link)) return { kind: "ended", link };

  if (session === undefined) {
    if (visit.login === undefined || query.has("code")) return { kind: "code", link };

    const problem = LOGIN_PROBLEMS.find((each) => each === query.get("failed")) ?? "other";
    const hasChanged = readEnding(cookies, link.secret) === "agreed";
    return { kind: "start", link, problem: query.has("failed") ? problem : undefined, hasChanged };
  }

  const review = await reviewLink(visit, link, session.subject);
  const signedInAs = session.subject?.papers?.name ?? session.signIn.reference;
  if (typeof review === "string") return { kind: "obstacle", link, signedInAs, obstacle: review };

  logView(visit, link, review, session.signIn);
  return { kind: "review", link, signedInAs, review, hasChanged: query.has("agreed") };
}

/** Handles a button. */
export async function submitForm(visit: Visit, link: Link, form: URLSearchParams): Promise<Step> {
  const { cookies } = visit;
  const action = form.get("action");
  if (action === "login" || action === "switch") signOut(cookies);

  // A double tap submits twice, and the browser may drop the first response.
  if (!isOpen(visit, link)) {
    const decision = findOwnDecision(visit, link);
    return endSession(visit, link, decision) ?? reload(link, toSearch(decision));
  }

  switch (action) {
    case "login":
    case "switch":
      return await startLogin(visit, link, action === "switch");
    case "code": {
      const problem = await redeemCode(visit, link, cookies, form);
      return problem === undefined ? reload(link) : { kind: "code", link, problem };
    }
    case "agree": {
      const session = findSession(visit, link, cookies);
      const review = await reviewLink(visit, link, session?.subject);
      const isAsShown = typeof review !== "string" && review.token === form.get("token");
      if (!isAsShown || session === undefined) return reload(link, "?agreed");

      await agree(visit, link, review, session.signIn);
      return endSession(visit, link, "agreed") ?? reload(link, "?agreed");
    }
    case "decline":
      await decline(visit, link);
      return endSession(visit, link, "declined") ?? showOutcome(visit, link, "declined", true);
    default:
      return reload(link);
  }
}

/** Handles "Sign out". It needs no valid link, since the issuer's session outlasts one. */
export function submitSignOut({ cookies }: Visit, secret: string): Step {
  const logout = findLogout(cookies, secret);
  cookies.clear("login");
  if (logout?.url === undefined) return reload({ secret: encodeURIComponent(secret) });

  cookies.set("ending", { secret, decision: readEnding(cookies, secret) });
  if (!logout.returns) cookies.clear("issuer");
  return { kind: "redirect", url: logout.url };
}

/** How to end the session that a link's sign-in left open at the issuer. Undefined if there's none. */
export function findLogout(cookies: Cookies, secret: string): Logout | undefined {
  const session = cookies.get("issuer");
  return session?.secret === secret ? session.logout : undefined;
}

/** Handles the issuer's callback, which only works in the browser that began the sign-in or the sign-out. */
export async function finishLogin(visit: Visit, query: URLSearchParams): Promise<Step> {
  const { login, cookies } = visit;
  const ending = cookies.get("ending");
  const isAfterLogout = ending !== undefined && !query.has("code") && !query.has("error");
  if (isAfterLogout) {
    if (findLogout(cookies, ending.secret)?.returns) cookies.clear("issuer");
    return reload(ending, toSearch(ending.decision));
  }

  const attempt = cookies.get("attempt");
  if (login === undefined || attempt === undefined) return { kind: "lost" };

  cookies.clear("attempt");
  try {
    let account: LoginAccount | undefined;
    const reference = await login.finish(`?${query}`, attempt.checks, (found, logout) => {
      account = found;
      cookies.set("issuer", { secret: attempt.secret, logout });
    });

    cookies.set("login", { secret: attempt.secret, reference, account });
    visit.logger.info("signed_in", { subject: visit.subjects.byReference(reference)?.id });
    return reload(attempt);
  } catch (error) {
    return failLogin(visit, attempt, error);
  }
}

async function startLogin(visit: Visit, link: Link, isSwitching: boolean): Promise<Step> {
  if (visit.login === undefined) return reload(link);

  try {
    const { url, checks } = await visit.login.start(isSwitching);
    visit.cookies.set("attempt", { secret: link.secret, checks });
    return { kind: "redirect", url };
  } catch (error) {
    return failLogin(visit, link, error);
  }
}

async function failLogin({ logger }: Visit, link: Pick<Link, "secret">, error: unknown): Promise<Step> {
  logger.info("login_failed", { reason: (error as Error).message, ...(await readRefusal(error)) });

  const problem = classifyLoginError(error);
  return reload(link, problem === "other" ? "?failed" : `?failed=${problem}`);
}

/**
 * Signs the browser out before the consent is delivered, because the person may not wait for that.
 *
 * @returns The redirect to the issuer's logout, if the browser will come back from there.
 */
function endSession({ cookies }: Visit, { secret }: Link, decision: Decision | undefined): Step | undefined {
  if (cookies.get("login")?.secret === secret) cookies.clear("login");
  cookies.set("ending", { secret, decision });

  const logout = findLogout(cookies, secret);
  return logout?.returns && logout.url !== undefined ? { kind: "redirect", url: logout.url } : undefined;
}

/** The decision that ended a link, if this browser's person made it. */
function findOwnDecision(visit: Visit, link: Link): Decision | undefined {
  const reply = visit.replies.find(link.secret);
  if (reply === undefined) return undefined;

  const decision = reply.agreement === undefined ? "declined" : "agreed";
  if (readEnding(visit.cookies, link.secret) === decision) return decision;

  const subject = findSession(visit, link, visit.cookies)?.subject;
  return subject !== undefined && subject.id === reply.agreement?.signedInId ? "agreed" : undefined;
}

function readEnding(cookies: Cookies, secret: string): Decision | undefined {
  const ending = cookies.get("ending");
  return ending?.secret === secret ? ending.decision : undefined;
}

/** Leads back to the asker, unless the person has to learn that they're still signed in. */
function showOutcome({ cookies }: Visit, link: Link, decision: Decision, mayLeave: boolean): Step {
  // A code works once, so its session has lasted until now, in case an import voided the consent.
  if (cookies.get("code")?.secret === link.secret) cookies.clear("code");

  const isSignedOut = findLogout(cookies, link.secret) === undefined;
  if (mayLeave && isSignedOut && link.returnUrl !== undefined) return { kind: "redirect", url: link.returnUrl };
  return { kind: decision === "agreed" ? "sent" : "declined", link };
}

function isOpen(visit: Visit, link: Link): boolean {
  return visit.replies.find(link.secret) === undefined && findLinkKey(visit, link) !== undefined;
}

function reload({ secret }: Pick<Link, "secret">, search = ""): Step {
  return { kind: "redirect", url: `./${secret}${search}` };
}

function toSearch(decision: Decision | undefined): string {
  return decision === undefined ? "" : `?${decision}`;
}
