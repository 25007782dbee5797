// biome-ignore-all lint/style/useNamingConvention: OpenID Connect names its parameters.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { unixSeconds } from "@quorate/core/internal";
import { fakeClock } from "@quorate/testkit";
import { Configuration, type CustomFetchOptions } from "openid-client";
import type { LoginConfig } from "../config.ts";
import { buildLogoutUrl, classifyLoginError, createLogin, createSyncingFetch, readReference } from "./login.ts";

const issuer = "https://login.example";
const CLIENT = {
  issuer,
  clientId: "page",
  clientSecret: "secret",
  redirectUri: "https://pay.example/",
  claim: "sub",
  scope: "openid",
};

type Attempt = {
  readonly config?: Partial<LoginConfig>;
  /** The time since "Sign in" was pressed. Default: a minute. */
  readonly elapsedS?: number;
  readonly loginAgeS?: number;
  readonly backdatedS?: number;
  /** How far the issuer's clock is ahead of ours. */
  readonly offsetS?: number;
  readonly sendsDate?: boolean;
  readonly claims?: object;
  readonly state?: string;
  readonly refuse?: () => Response;
};

/** Signs in at an issuer that takes the place of `fetch`. Returns the reference or the problem, and the token requests. */
async function signIn(t: TestContext, attempt: Attempt) {
  const { config, elapsedS = 60, loginAgeS = 0, backdatedS = 0, offsetS = 0, claims, state, refuse } = attempt;
  let requests = 0;
  t.mock.method(globalThis, "fetch", async (url: string) => {
    if (url.includes(".well-known"))
      return Response.json({ issuer, authorization_endpoint: issuer, token_endpoint: issuer });

    requests += 1;
    const now = unixSeconds(clock) + offsetS;
    const body = {
      iss: issuer,
      aud: "page",
      sub: "E1",
      iat: now - backdatedS,
      exp: now + 600,
      auth_time: now - loginAgeS,
      nonce: checks.expectedNonce,
    };
    const parts = [{ alg: "RS256" }, { ...body, ...claims }, {}].map((part) =>
      Buffer.from(JSON.stringify(part)).toString("base64url"),
    );
    const tokens = { access_token: "token", token_type: "Bearer", id_token: parts.join(".") };
    const headers = attempt.sendsDate ? { date: new Date(now * 1_000).toUTCString() } : {};
    return refuse?.() ?? Response.json(tokens, { headers });
  });

  const clock = fakeClock(Date.now());
  const login = createLogin({ ...CLIENT, ...config }, clock);
  const { checks } = await login.start(false);
  clock.advance(elapsedS * 1_000);
  const outcome = await login
    .finish(`?code=1&state=${state ?? checks.expectedState}`, checks)
    .catch(classifyLoginError);
  return { login, outcome, requests };
}

const refuseWith =
  (error: string, headers = {}) =>
  () =>
    Response.json({ error }, { status: 401, headers });

for (const [what, attempt, outcome, requests] of [
  ["five seconds before the attempt", { loginAgeS: 65 }, "E1", 1],
  ["six seconds before the attempt", { loginAgeS: 66 }, "stale", 1],
  ["before the attempt, in a backdated token", { loginAgeS: 240, backdatedS: 300 }, "stale", 1],
  ["during the attempt, in a backdated token", { loginAgeS: 30, backdatedS: 300 }, "E1", 1],
  ["before the attempt, at an issuer whose clock is ahead", { loginAgeS: 66, offsetS: 300 }, "stale", 1],
  ["at an issuer whose clock is behind, and that says so", { offsetS: -300, sendsDate: true }, "E1", 1],
  ["ten minutes ago, in a slow attempt", { elapsedS: 1_700, loginAgeS: 600 }, "E1", 1],
  ["over ten minutes ago, in a slow attempt", { elapsedS: 1_700, loginAgeS: 601 }, "slow", 1],
  ["without a time", { claims: { auth_time: undefined } }, "setup", 1],
  ["with another attempt's state", { state: "other" }, "other", 0],
  ["with another attempt's nonce", { claims: { nonce: "other" } }, "other", 1],
  ["for another client", { claims: { aud: "other" } }, "other", 1],
  ["with a refused code", { refuse: refuseWith("invalid_grant") }, "other", 1],
  [
    "with a refused token",
    { refuse: refuseWith("invalid_token", { "www-authenticate": 'Bearer realm="a"' }) },
    "other",
    1,
  ],
  ["with a refused secret", { refuse: refuseWith("invalid_client") }, "setup", 3],
  [
    "of a refused public client",
    { config: { clientSecret: undefined }, refuse: refuseWith("invalid_client") },
    "setup",
    1,
  ],
] satisfies [string, Attempt, string, number][]) {
  test(`a login ${what} gives "${outcome}"`, async (t) => {
    assert.partialDeepStrictEqual(await signIn(t, attempt), { outcome, requests });
  });
}

for (const allowStaleLogin of [true, false]) {
  test(`an issuer that refuses to ask for a login is ${allowStaleLogin ? "spared" : "still asked"}`, async (t) => {
    const { login } = await signIn(t, { config: { allowStaleLogin } });
    const { url, checks } = await login.start(false);
    assert.deepEqual([url.includes("prompt=login"), url.includes("max_age=")], [true, !allowStaleLogin]);

    await assert.rejects(login.finish(`?error=login_required&state=${checks.expectedState}`, checks));
    assert.equal((await login.start(false)).url.includes("prompt=login"), !allowStaleLogin);
    assert.match((await login.start(true)).url, /prompt=login/);
  });
}

test("an address or number counts only if its verification is exactly true", () => {
  for (const claim of ["email", "phone_number"]) {
    for (const verified of [false, "false"])
      assert.throws(() => readReference({ [claim]: "1", [`${claim}_verified`]: verified }, claim), /hasn't verified/);
  }
});

test("only a token response tells the issuer's time", async (t) => {
  t.mock.method(globalThis, "fetch", async (_: string, { method }: RequestInit) =>
    Response.json({}, { headers: { date: `${method}` } }),
  );
  const dates: unknown[] = [];
  const send = createSyncingFetch((date) => dates.push(date));

  for (const method of ["POST", "GET"]) await send(issuer, { method } as CustomFetchOptions);
  assert.deepEqual(dates, ["POST"]);
});

test("a logout URL has the ID token only if it then fits in 1,800 characters", () => {
  const client = new Configuration({ issuer, end_session_endpoint: issuer }, "page");
  const build = (length: number) => `${buildLogoutUrl(client, CLIENT, "x".repeat(length))}`;
  const room = 1_800 - build(1).length + 1;
  assert.deepEqual([build(room).length, build(room + 1).includes("id_token_hint")], [1_800, false]);
});
