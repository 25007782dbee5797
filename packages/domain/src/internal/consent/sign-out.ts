// Ends a person's session on this page, and then the one at the issuer.
import { reload, type Step, type Visit } from "./visit.ts";

/** Ends every kind of session on this page. */
export function signOut({ cookies, sessions }: Visit): void {
  sessions.end();
  cookies.clear("device");
}

/** Handles "Sign out". It needs no valid link, since the issuer's session outlasts one. */
export function submitSignOut(visit: Visit, secret: string): Step {
  signOut(visit);
  return startLogout(visit, { secret, search: "?left" }) ?? reload({ secret }, "?left");
}

/**
 * Leads through the issuer's logout. Undefined if no session is open there, or if it offers no logout.
 *
 * @param next The page to come back to.
 */
export function startLogout(
  { cookies }: Visit,
  next: { readonly secret: string; readonly search: string; readonly isSwitching?: boolean },
): Step | undefined {
  const url = cookies.get("issuer")?.logoutUrl;
  if (url === undefined) return undefined;

  cookies.set("logout", next);
  return { kind: "redirect", url };
}

/** Logs out someone whose session ended without that. It's tried once a link, so a failing logout locks nobody out. */
export function catchUpLogout(visit: Visit, secret: string, search: string): Step | undefined {
  const isDue = visit.sessions.find()?.login === undefined && visit.cookies.get("logout")?.secret !== secret;
  return isDue ? startLogout(visit, { secret, search }) : undefined;
}

/** The session that a link's sign-in left open at the issuer. */
export function findIssuerSession({ cookies }: Visit, secret: string): { readonly canEnd: boolean } | undefined {
  const session = cookies.get("issuer");
  return session?.secret === secret ? { canEnd: session.logoutUrl !== undefined } : undefined;
}
