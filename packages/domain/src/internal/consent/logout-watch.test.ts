// biome-ignore-all lint/style/useNamingConvention: OpenID Connect names its parameters.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { LogoutWatch } from "./logout-watch.ts";

const issuer = "https://login.example";
const redirectUri = "https://pay.example/consent/callback";
const CLIENT = { issuer, redirectUri, clientId: "quorate", claim: "sub", scope: "openid" };

/** The post-logout URIs that each kind of issuer accepts. */
const ISSUERS = {
  allowed: (uri: string | null) => uri === null || uri === redirectUri,
  refused: (uri: string | null) => uri === null,
  unknown: () => false,
  down: () => assert.fail("unreachable"),
};

/** Returns a function that asks an issuer, and reports whether the logout then leads back, and whether that warned. */
function watchIssuer(t: TestContext, logoutRedirect: boolean) {
  const warn = t.mock.fn();
  const watch = new LogoutWatch({ ...CLIENT, logoutRedirect }, { ...silentLogger, warn });
  assert.equal(watch.leadsBack, logoutRedirect);

  return async (kind: keyof typeof ISSUERS): Promise<readonly boolean[]> => {
    t.mock.method(globalThis, "fetch", async (url: string | URL) => {
      if (`${url}`.includes(".well-known")) return Response.json({ issuer, end_session_endpoint: issuer });
      const isAccepted = ISSUERS[kind](new URL(url).searchParams.get("post_logout_redirect_uri"));
      return new Response("", { status: isAccepted ? 200 : 400 });
    });
    warn.mock.resetCalls();
    await watch.refresh();
    t.mock.restoreAll();
    return [watch.leadsBack, warn.mock.callCount() > 0];
  };
}

test("follows the issuer's answer, keeps it through an outage, and warns while people sign out by hand", async (t) => {
  const ask = watchIssuer(t, false);
  assert.deepEqual(await ask("down"), [false, false]);
  assert.deepEqual(await ask("refused"), [false, true]);
  assert.deepEqual(await ask("allowed"), [true, false]);
  assert.deepEqual(await ask("down"), [true, false]);
  assert.deepEqual(await ask("unknown"), [false, true]);
});

test("takes the operator's word only where the issuer doesn't tell", async (t) => {
  const ask = watchIssuer(t, true);
  assert.deepEqual(await ask("unknown"), [true, false]);
  assert.deepEqual(await ask("refused"), [false, true]);
});

test("an issuer that never answers doesn't hold up a stop", async (t) => {
  const stop = new AbortController();
  let isCanceled = false;
  t.mock.method(globalThis, "fetch", async (_: unknown, { signal }: RequestInit) => {
    stop.abort();
    isCanceled = signal?.aborted === true;
    throw signal?.reason;
  });
  await new LogoutWatch(CLIENT, silentLogger).follow(stop.signal);
  assert.ok(isCanceled);
});
