// Ends a person's session on this page, and then the one at the issuer.
import type { IssuerSession } from "./sessions.ts";
import { reload, type Step, type Visit } from "./visit.ts";

/** Ends every kind of session on this page. */
export function signOut({ cookies, sessions }: Visit): void {
  sessions.end();
  cookies.clear("device");
}

/** Handles "Sign out". It needs no valid link, since the issuer's session outlasts one. */
export function submitSignOut(visit: Visit, secret: string): Step {
  const { decision, code } = visit.sessions.find(secret) ?? {};
  const keepsWayBack = decision !== undefined && code === undefined && findIssuerSession(visit, secret)?.canEnd;

  if (!keepsWayBack) signOut(visit);
  // A logout that doesn't lead back opens in another tab, so the screen isn't left.
  else if (visit.logoutLeadsBack) visit.sessions.decide(secret, decision);

  const search = keepsWayBack ? "" : "?left";
  return startLogout(visit, { secret, search }) ?? leaveForLogout(visit) ?? reload({ secret }, search);
}

/**
 * Leads through the issuer's logout. Undefined if no session is open there, or if it has no logout that leads back.
 *
 * @param next The page to come back to.
 */
export function startLogout(
  { cookies, logoutLeadsBack }: Visit,
  next: { readonly secret: string; readonly search: string; readonly isSwitching?: boolean },
): Step | undefined {
  const url = cookies.get("issuer")?.logoutUrl;
  if (url === undefined || !logoutLeadsBack) return undefined;

  cookies.set("logout", next);
  return { kind: "redirect", url };
}

/** Leads to the issuer's logout without the way back, which it may refuse. */
function leaveForLogout({ cookies }: Visit): Step | undefined {
  const url = URL.parse(cookies.get("issuer")?.logoutUrl ?? "");
  if (url === null) return undefined;

  url.searchParams.delete("post_logout_redirect_uri");
  return { kind: "redirect", url: url.href };
}

/** Logs out someone whose session ended without that. It's tried once a link, so a failing logout locks nobody out. */
export function catchUpLogout(visit: Visit, secret: string, search: string): Step | undefined {
  const isDue = visit.sessions.find()?.login === undefined && visit.cookies.get("logout")?.secret !== secret;
  return isDue ? startLogout(visit, { secret, search }) : undefined;
}

/** The session that a link's sign-in left open at the issuer. */
export function findIssuerSession({ cookies, logoutLeadsBack }: Visit, secret: string): IssuerSession | undefined {
  const session = cookies.get("issuer");
  if (session?.secret !== secret) return undefined;
  return { canEnd: session.logoutUrl !== undefined, leadsBack: logoutLeadsBack };
}
