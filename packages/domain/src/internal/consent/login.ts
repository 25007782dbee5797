import * as oidc from "openid-client";
import type { LoginConfig } from "../config.ts";

/** The secrets of one sign-in, which its browser keeps until the callback. */
export type LoginChecks = {
  readonly pkceCodeVerifier: string;
  readonly expectedState: string;
  readonly expectedNonce: string;
};

/** The data provider's own login, through OpenID Connect's authorization code flow with PKCE. */
export type Login = {
  /** @param isSwitching Asks for a new login, even if the person is signed in at the issuer. */
  start(isSwitching: boolean): Promise<{ readonly url: string; readonly checks: LoginChecks }>;
  /** Redeems the callback's query string, and returns the person's reference. */
  finish(search: string, checks: LoginChecks): Promise<string>;
};

const TIMEOUT_S = 15;

/** Creates the client. It first contacts the issuer for a sign-in, so that an outage there stops nothing else. */
export function createLogin(config: LoginConfig): Login {
  const { redirectUri, scope, claim } = config;
  let client: oidc.Configuration | undefined;

  return {
    async start(isSwitching) {
      client ??= await discover(config);
      const checks = {
        pkceCodeVerifier: oidc.randomPKCECodeVerifier(),
        expectedState: oidc.randomState(),
        expectedNonce: oidc.randomNonce(),
      };
      const parameters = new URLSearchParams([
        ["redirect_uri", redirectUri],
        ["scope", scope],
        ["code_challenge", await oidc.calculatePKCECodeChallenge(checks.pkceCodeVerifier)],
        ["code_challenge_method", "S256"],
        ["state", checks.expectedState],
        ["nonce", checks.expectedNonce],
      ]);
      if (isSwitching) parameters.set("prompt", "login");
      return { url: oidc.buildAuthorizationUrl(client, parameters).href, checks };
    },

    async finish(search, checks) {
      client ??= await discover(config);
      const tokens = await oidc.authorizationCodeGrant(client, new URL(search, redirectUri), checks);

      // Expecting a nonce requires an ID token.
      const idToken = tokens.claims() as oidc.IDToken;
      const claims = claim in idToken ? idToken : await oidc.fetchUserInfo(client, tokens.access_token, idToken.sub);
      return readReference(claims, claim);
    },
  };
}

function discover({ issuer, clientId, clientSecret }: LoginConfig): Promise<oidc.Configuration> {
  const authenticate: oidc.ClientAuth = (server, ...rest) => {
    const takesPost = server.token_endpoint_auth_methods_supported?.includes("client_secret_post");
    const method = takesPost ? oidc.ClientSecretPost : oidc.ClientSecretBasic;
    return (clientSecret === undefined ? oidc.None() : method(clientSecret))(server, ...rest);
  };

  // The configuration allows HTTP only on loopback.
  const execute = issuer.startsWith("http:") ? [oidc.allowInsecureRequests] : [];
  return oidc.discovery(new URL(issuer), clientId, undefined, authenticate, { execute, timeout: TIMEOUT_S });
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
