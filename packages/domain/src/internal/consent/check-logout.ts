import { domainConfigError, type LoginConfig } from "../config.ts";
import { buildLogoutUrl, discover, TIMEOUT_S } from "./login.ts";

/** `unknown` if the issuer treats all URIs alike until someone is signed in. */
export type LogoutSupport = "allowed" | "unknown" | "none";

/**
 * Asks the issuer whether its logout leads back to the consent page. The requests have no cookies, so they end nothing.
 *
 * @throws FatalError `DOMAIN_CONFIG` if the issuer can't be asked, or refuses the URI.
 */
export async function checkLogout(config: LoginConfig): Promise<LogoutSupport> {
  const { issuer, redirectUri } = config;
  const support = await probeLogout(config).catch((error: Error) => {
    throw domainConfigError(`The issuer ${issuer} can't be used (${error.message}). Check its URL, and try again.`);
  });
  if (support !== "refused") return support;

  throw domainConfigError(
    `The issuer refuses to lead back after a logout. Allow ${redirectUri} there as a post-logout redirect URI, and try again.`,
  );
}

/** Like {@link checkLogout}, but a refusal is an answer. */
export async function probeLogout(config: LoginConfig, stop?: AbortSignal): Promise<LogoutSupport | "refused"> {
  const send = (url: string | URL, options: object): Promise<Response> => {
    const timeout = AbortSignal.timeout(TIMEOUT_S * 1_000);
    return fetch(url, { ...options, signal: stop === undefined ? timeout : AbortSignal.any([stop, timeout]) });
  };
  const [client] = await discover(config, send);
  const logoutUrl = buildLogoutUrl(client, config);
  if (logoutUrl === undefined) return "none";

  const accepts = async (uri: string | undefined): Promise<boolean> => {
    const url = new URL(logoutUrl);
    if (uri === undefined) url.searchParams.delete("post_logout_redirect_uri");
    else url.searchParams.set("post_logout_redirect_uri", uri);

    const { status, body } = await send(url, { redirect: "manual", headers: { accept: "text/html" } });
    await body?.cancel();
    return status < 400;
  };

  // A second request shows whether the answer depends on the URI. Okta, for one, wants an ID token in any case.
  if (await accepts(config.redirectUri)) return (await accepts(`${config.redirectUri}-other`)) ? "unknown" : "allowed";
  return (await accepts(undefined)) ? "refused" : "unknown";
}
