// Decides what each request to the consent page leads to.
import { unixSeconds } from "@quorate/core/internal";
import { type Decision, WAIT_LIMIT_S } from "./cookies.ts";
import { agree, decline } from "./decide.ts";
import { DOUBLE_TAP_S, findLinkKey, type Link } from "./links.ts";
import { logView } from "./log-view.ts";
import { classifyLoginError, type LoginAccount, readRefusal } from "./login.ts";
import { LOGIN_PROBLEMS } from "./login-problems.ts";
import { reviewLink } from "./review.ts";
import type { Notice, Screen } from "./screens.ts";
import { findSignIn, redeemCode } from "./sign-in.ts";
import { findIssuerSession, signOut, startLogout } from "./sign-out.ts";
import { reload, type Step, type Visit } from "./visit.ts";

/** Opens a link. */
export async function showLink(visit: Visit, link: Link, query: URLSearchParams): Promise<Step> {
  if (query.has("left")) return showLeft(visit, link, query);

  const reply = visit.replies.find(link.secret);
  const decision = findOwnDecision(visit, link);
  const notice = query.has("unsent") ? "unsent" : undefined;

  if (reply?.agreement !== undefined && !reply.isSent && decision === "agreed") {
    const isLate = unixSeconds(visit.clock) > reply.agreement.agreedAt + WAIT_LIMIT_S;
    return { kind: isLate ? "delayed" : "sending", link };
  }
  if (decision === "declined" && notice !== undefined) return { kind: "declined", link, notice };
  if (decision !== undefined) return showOutcome(visit, link, decision, query.has(decision));

  // Others who have the link don't learn which decision ended it.
  if (!isOpen(visit, link)) return { kind: "ended", link, notice };

  // The last person's session ends when the next one's link opens.
  const session = visit.sessions.find(link.secret);
  if (session === undefined) visit.sessions.end();

  const signedIn = findSignIn(visit, link);
  if (signedIn === undefined)
    return showEntry(visit, link, query, session?.decision === "agreed" ? "recordChanged" : notice);

  const review = await reviewLink(visit, link, signedIn.subject);
  const signedInAs = signedIn.subject?.papers?.name ?? signedIn.signIn.reference;
  const hasAgreed = query.has("agreed");
  if (typeof review === "string") {
    // The link may be about someone who has borrowed a remembered device.
    const name = signedIn.isRemembered ? undefined : signedInAs;
    return { kind: "obstacle", link, signedInAs: name, obstacle: review, notice: hasAgreed ? "unsent" : notice };
  }

  logView(visit, link, review, signedIn.signIn);
  return { kind: "review", link, signedInAs, review, notice: hasAgreed ? "recordChanged" : notice };
}

/** Handles a button. */
export async function submitForm(visit: Visit, link: Link, form: URLSearchParams): Promise<Step> {
  const action = form.get("action");
  if (action === "login" || action === "switch") signOut(visit);
  if (!isOpen(visit, link)) return submitLate(visit, link, action);

  switch (action) {
    case "login":
      return await startLogin(visit, link, false);
    case "switch":
      return (
        startLogout(visit, { secret: link.secret, search: "", isSwitching: true }) ??
        (await startLogin(visit, link, true))
      );
    case "code": {
      const problem = await redeemCode(visit, link, form);
      return problem === undefined ? reload(link) : { kind: "code", link, problem };
    }
    case "agree": {
      const signedIn = findSignIn(visit, link);
      if (signedIn === undefined) return reload(link, "?unsent");

      const review = await reviewLink(visit, link, signedIn.subject);
      const isAsShown = typeof review !== "string" && review.token === form.get("token");
      if (!isAsShown) return reload(link, "?agreed");

      await agree(visit, link, review, signedIn.signIn);
      return conclude(visit, link, "agreed");
    }
    case "decline":
      await decline(visit, link);
      link.declinedAt = unixSeconds(visit.clock);
      return conclude(visit, link, "declined");
    default:
      return reload(link);
  }
}

/** Handles the issuer's callback, which only works in the browser that began the sign-in or the sign-out. */
export async function finishLogin(visit: Visit, query: URLSearchParams): Promise<Step> {
  const { login, cookies } = visit;
  const logout = cookies.get("logout");
  const isAfterLogout = logout !== undefined && !query.has("code") && !query.has("error");
  if (isAfterLogout) {
    cookies.clear("issuer");
    cookies.clear("logout");
    return logout.isSwitching ? await startLogin(visit, logout, true) : reload(logout, logout.search);
  }

  const attempt = cookies.get("attempt");
  if (login === undefined || attempt === undefined) return { kind: "lost" };

  const { secret, checks } = attempt;
  cookies.clear("attempt");
  try {
    let account: LoginAccount | undefined;
    const reference = await login.finish(`?${query}`, checks, (found, logoutUrl) => {
      account = found;
      cookies.set("issuer", { secret, logoutUrl });
      cookies.clear("logout");
    });

    visit.sessions.start({ secret, login: account && { ...account, reference } });
    visit.logger.info("signed_in", { subject: visit.subjects.byReference(reference)?.id });
    return reload(attempt);
  } catch (error) {
    return failLogin(visit, attempt, error);
  }
}

/** A forgotten tab comes here by itself, so this neither shows nor ends a later screen's session. */
function showLeft(visit: Visit, link: Link, query: URLSearchParams): Step {
  const { decision, view } = visit.sessions.find(link.secret) ?? {};
  const isBackFromLogout = decision !== undefined && view === undefined;
  if (isBackFromLogout) return reload(link);

  return isOpen(visit, link)
    ? showEntry(visit, link, query, "signedOut")
    : { kind: "ended", link, notice: "signedOut" };
}

function showEntry(visit: Visit, link: Link, query: URLSearchParams, notice: Notice | undefined): Screen {
  if (visit.login === undefined || query.has("code")) return { kind: "code", link, notice };

  const problem = LOGIN_PROBLEMS.find((each) => each === query.get("failed")) ?? "other";
  return { kind: "start", link, problem: query.has("failed") ? problem : undefined, notice };
}

/** Handles a button of a link that has ended. A double tap submits twice, and the browser may drop the first response. */
function submitLate(visit: Visit, link: Link, action: string | null): Step {
  if (action === "agree")
    return findOwnDecision(visit, link) === "agreed" ? conclude(visit, link, "agreed") : reload(link, "?unsent");

  const isDoubleTap = action === "decline" && unixSeconds(visit.clock) < (link.declinedAt ?? 0) + DOUBLE_TAP_S;
  return isDoubleTap ? conclude(visit, link, "declined") : reload(link);
}

async function startLogin(visit: Visit, link: Pick<Link, "secret">, isSwitching: boolean): Promise<Step> {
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

/** Signs the browser out before a consent is delivered, because the person may not wait for that. */
function conclude(visit: Visit, link: Link, decision: Decision): Step {
  const { secret } = link;
  const search = `?${decision}`;
  visit.sessions.decide(secret, decision);

  const logout = startLogout(visit, { secret, search });
  return logout ?? (decision === "agreed" ? reload(link, search) : showOutcome(visit, link, decision, true));
}

/** The decision that ended a link, if this browser's person made it. */
function findOwnDecision(visit: Visit, link: Link): Decision | undefined {
  const reply = visit.replies.find(link.secret);
  if (reply === undefined) return undefined;

  const decision = reply.agreement === undefined ? "declined" : "agreed";
  if (visit.sessions.find(link.secret)?.decision === decision) return decision;

  const subject = findSignIn(visit, link)?.subject;
  return subject !== undefined && subject.id === reply.agreement?.signedInId ? "agreed" : undefined;
}

/** Leads back to the asker, unless the person has to learn that they're still signed in. */
function showOutcome(visit: Visit, link: Link, decision: Decision, mayLeave: boolean): Step {
  const isSignedOut = findIssuerSession(visit, link.secret) === undefined;
  if (!mayLeave || !isSignedOut || link.returnUrl === undefined)
    return { kind: decision === "agreed" ? "sent" : "declined", link };

  visit.sessions.end();
  return { kind: "redirect", url: link.returnUrl };
}

function isOpen(visit: Visit, link: Link): boolean {
  return visit.replies.find(link.secret) === undefined && findLinkKey(visit, link) !== undefined;
}
