import type { ConsentContext } from "./context.ts";
import type { Cookies } from "./cookies.ts";
import type { Login } from "./login.ts";
import type { Screen } from "./screens.ts";
import type { Sessions } from "./sessions.ts";

/** One request. */
export type Visit = ConsentContext & {
  readonly login: Login | undefined;
  /** Whether the issuer's logout is known to lead back to this page. */
  readonly logoutLeadsBack: boolean;
  readonly cookies: Cookies;
  readonly sessions: Sessions;
};

/** A screen, or a redirect. */
export type Step = Screen | { readonly kind: "redirect"; readonly url: string };

/** Leads to a link's page. The URL is relative, so that the page works behind a path prefix. */
export function reload({ secret }: { readonly secret: string }, search = ""): Step {
  return { kind: "redirect", url: `./${encodeURIComponent(secret)}${search}` };
}
