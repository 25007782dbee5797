// biome-ignore-all lint/style/useNamingConvention: OpenID Connect names its parameters.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { fakeClock } from "@quorate/testkit";
import type { LoginConfig } from "../config.ts";
import { classifyLoginError, createLogin, readReference } from "./login.ts";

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
  /** The person takes a minute, so anything older is an earlier session. */
  readonly loginAgeS?: number;
  readonly claims?: object;
  readonly state?: string;
  readonly refuse?: () => Response;
};

/** Signs in at an issuer that takes the place of `fetch`. Returns the reference or the problem, and the token requests. */
async function signIn(t: TestContext, { config, loginAgeS = 0, claims, state, refuse }: Attempt) {
  let requests = 0;
  t.mock.method(globalThis, "fetch", async (url: string) => {
    if (url.includes(".well-known"))
      return Response.json({ issuer, authorization_endpoint: issuer, token_endpoint: issuer });

    requests += 1;
    const iat = Math.floor(Date.now() / 1_000);
    const body = {
      iss: issuer,
      aud: "page",
      sub: "E1",
      iat,
      exp: iat + 600,
      auth_time: iat - loginAgeS,
      nonce: checks.expectedNonce,
    };
    const parts = [{ alg: "RS256" }, { ...body, ...claims }, {}].map((part) =>
      Buffer.from(JSON.stringify(part)).toString("base64url"),
    );
    return refuse?.() ?? Response.json({ access_token: "token", token_type: "Bearer", id_token: parts.join(".") });
  });

  const clock = fakeClock();
  const login = createLogin({ ...CLIENT, ...config }, clock);
  const { checks } = await login.start(false);
  clock.advance(60_000);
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
