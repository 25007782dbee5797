import { type Clock, systemClock, unixSeconds } from "@quorate/core/internal";
import * as oidc from "openid-client";
import type { LoginConfig } from "../config.ts";
import { createFreshnessCheck } from "./fresh-login.ts";
import { type LoginProblem, LoginRefused } from "./login-problems.ts";

/** The secrets of one sign-in, which its browser keeps until the callback. */
export type LoginChecks = {
  readonly pkceCodeVerifier: string;
  readonly expectedState: string;
  readonly expectedNonce: string;
  /** In Unix seconds. */
  readonly startedAt: number;
};

/** Who logged in: the ID token's `iss` and `sub`. */
export type LoginAccount = { readonly issuer: string; readonly account: string };

/** The data provider's own login, through OpenID Connect's authorization code flow with PKCE. */
export type Login = {
  /** @param isSwitching Asks for a new login even at an issuer that has refused to. */
  start(isSwitching: boolean): Promise<{ readonly url: string; readonly checks: LoginChecks }>;
  /**
   * Redeems the callback's query string, and returns the person's reference.
   *
   * @param onLogin Also called for a login that's then refused, since its session is open at the issuer. The URL
   *   ends that session, if the issuer offers RP-initiated logout.
   */
  finish(
    search: string,
    checks: LoginChecks,
    onLogin?: (account: LoginAccount, logoutUrl: string | undefined) => void,
  ): Promise<string>;
};

/** One for each way of sending the secret, with the likeliest one first. */
type Clients = readonly [oidc.Configuration, ...oidc.Configuration[]];

type Tokens = Awaited<ReturnType<typeof oidc.authorizationCodeGrant>>;

/** For each request to the issuer. */
export const TIMEOUT_S = 15;

/**
 * `prompt=login` asks for the fresh login, and any `max_age` obliges the issuer to send `auth_time`. Glewlwyd refuses 0,
 * and counts the time that the person spends on its later pages.
 */
const MAX_AGE_S = 300;

/** The URL is kept in a cookie, and nginx by default refuses a response with over 4 KB of headers. */
const MAX_LOGOUT_URL_LENGTH = 1_800;

/** Creates the client. It first contacts the issuer for a sign-in, so that an outage there stops nothing else. */
export function createLogin(config: LoginConfig, clock: Clock = systemClock): Login {
  const { redirectUri, scope, claim, allowStaleLogin = false } = config;
  const freshness = createFreshnessCheck(clock);
  const fetchAndSync = createSyncingFetch(freshness.noteIssuerTime);
  let clients: Clients | undefined;
  let isPromptRefused = false;

  // The issuer doesn't publish which way of sending the secret this client is registered for.
  const redeem = async (order: Clients, url: URL, checks: LoginChecks, attempt = 1): Promise<Tokens> => {
    const [first, next, ...rest] = order;
    try {
      return await oidc.authorizationCodeGrant(first, url, checks);
    } catch (error) {
      if (next === undefined || attempt === order.length || !isClientRefused(error)) throw error;
      clients = [next, ...rest, first];
      return await redeem(clients, url, checks, attempt + 1);
    }
  };

  return {
    async start(isSwitching) {
      clients ??= await discover(config, fetchAndSync);
      const checks = {
        pkceCodeVerifier: oidc.randomPKCECodeVerifier(),
        expectedState: oidc.randomState(),
        expectedNonce: oidc.randomNonce(),
        startedAt: unixSeconds(clock),
      };
      const parameters = new URLSearchParams([
        ["redirect_uri", redirectUri],
        ["scope", scope],
        ["code_challenge", await oidc.calculatePKCECodeChallenge(checks.pkceCodeVerifier)],
        ["code_challenge_method", "S256"],
        ["state", checks.expectedState],
        ["nonce", checks.expectedNonce],
      ]);

      // An issuer that can't prove a fresh login is still asked for one, unless it refuses that too.
      if (isSwitching || !(allowStaleLogin && isPromptRefused)) parameters.set("prompt", "login");
      if (!allowStaleLogin) parameters.set("max_age", `${MAX_AGE_S}`);
      return { url: oidc.buildAuthorizationUrl(clients[0], parameters).href, checks };
    },

    async finish(search, checks, onLogin) {
      clients ??= await discover(config, fetchAndSync);
      isPromptRefused ||= /[?&]error=(?:login_required|invalid_request)\b/.test(search);
      const tokens = await redeem(clients, new URL(search, redirectUri), checks);

      // Expecting a nonce requires an ID token.
      const idToken = tokens.claims() as oidc.IDToken;
      const [client] = clients;
      onLogin?.({ issuer: idToken.iss, account: idToken.sub }, buildLogoutUrl(client, config, tokens.id_token));
      if (!allowStaleLogin) freshness.accept(idToken, checks.startedAt);

      const claims = claim in idToken ? idToken : await oidc.fetchUserInfo(client, tokens.access_token, idToken.sub);
      return readReference(claims, claim);
    },
  };
}

/** Reports the `Date` header of token responses. A cache may answer the other requests. */
export function createSyncingFetch(onDate: (date: string | null) => void): oidc.CustomFetch {
  return async (url, options) => {
    const response = await fetch(url, options as RequestInit);
    if (options.method === "POST") onDate(response.headers.get("date"));
    return response;
  };
}

/** Reads the issuer's metadata. */
export async function discover(config: LoginConfig, send = fetch as oidc.CustomFetch): Promise<Clients> {
  const { issuer, clientId, clientSecret } = config;
  // The configuration allows HTTP only on loopback.
  const execute = issuer.startsWith("http:") ? [oidc.allowInsecureRequests] : [];
  const options = { execute, timeout: TIMEOUT_S, [oidc.customFetch]: send };
  const connect = (method: oidc.ClientAuth): Promise<oidc.Configuration> =>
    oidc.discovery(new URL(issuer), clientId, undefined, method, options);

  const client = await connect(clientSecret === undefined ? oidc.None() : oidc.ClientSecretBasic(clientSecret));
  const server = client.serverMetadata();
  if (server.issuer.includes("{")) {
    throw new LoginRefused(
      "setup",
      "login.issuer stands for many tenants, and each of them could claim anyone's reference. Use your own tenant's URL.",
    );
  }
  if (clientSecret === undefined) return [client];

  const post = await connect(oidc.ClientSecretPost(clientSecret));
  const unescaped = await connect(sendUnescaped(clientId, clientSecret));
  const takesPost = server.token_endpoint_auth_methods_supported?.includes("client_secret_post");
  return takesPost ? [post, client, unescaped] : [client, post, unescaped];
}

/** OAuth escapes the punctuation in HTTP Basic credentials, but some issuers, such as Glewlwyd, never unescape it. */
function sendUnescaped(clientId: string, clientSecret: string): oidc.ClientAuth {
  const credentials = Buffer.from(`${clientId}:${clientSecret}`).toString("base64");
  return (_server, _client, _body, headers) => headers.set("authorization", `Basic ${credentials}`);
}

/** The URL that ends an ID token's session, and leads back to the callback. Undefined if the issuer offers none. */
export function buildLogoutUrl(client: oidc.Configuration, config: LoginConfig, idToken?: string): string | undefined {
  // An endpoint that the library refuses mustn't stop the sign-in.
  const endpoint = URL.parse(client.serverMetadata().end_session_endpoint ?? "");
  const isUsable = endpoint !== null && ["https:", new URL(config.issuer).protocol].includes(endpoint.protocol);
  if (!isUsable) return undefined;

  const parameters = new URLSearchParams([["post_logout_redirect_uri", config.redirectUri]]);
  const withoutHint = oidc.buildEndSessionUrl(client, parameters).href;
  if (idToken === undefined) return withoutHint;

  parameters.set("id_token_hint", idToken);
  const withHint = oidc.buildEndSessionUrl(client, parameters).href;
  return withHint.length <= MAX_LOGOUT_URL_LENGTH ? withHint : withoutHint;
}

export function classifyLoginError(error: unknown): LoginProblem {
  if (error instanceof LoginRefused) return error.kind;
  return isClientRefused(error) ? "setup" : "other";
}

/** Whether the token endpoint rejected the client, and not the person's code. */
function isClientRefused(error: unknown): boolean {
  if (error instanceof oidc.WWWAuthenticateChallengeError) return error.cause.some(({ scheme }) => scheme === "basic");
  return error instanceof oidc.ResponseBodyError && ["invalid_client", "unauthorized_client"].includes(error.error);
}

/** The issuer's own words for a refusal. The rest of an error's cause may hold tokens. */
export async function readRefusal(error: unknown): Promise<Record<"code" | "description", string | undefined>> {
  const isChallenge = error instanceof oidc.WWWAuthenticateChallengeError;
  const body = isChallenge ? await error.response.json().catch(() => error.cause[0]?.parameters) : error;

  const { error: code, error_description: description } = Object(body) as Record<string, unknown>;
  const shorten = (text: unknown): string | undefined => (typeof text === "string" ? text.slice(0, 300) : undefined);
  return { code: shorten(code), description: shorten(description) };
}

/** Reads a person's reference from their claims, in the form that imports store. */
export function readReference(claims: Readonly<Record<string, unknown>>, claim: string): string {
  const value = claims[claim];
  if (typeof value !== "string" && !Number.isSafeInteger(value))
    throw new Error(`The login has no claim "${claim}" with a text or a number. Check login.claim and login.scope.`);

  const isSelfDeclared = ["email", "phone_number"].includes(claim) && claims[`${claim}_verified`] !== true;
  if (isSelfDeclared) throw new Error(`The login hasn't verified this person's ${claim}.`);
  return `${value}`.trim().normalize("NFC");
}
