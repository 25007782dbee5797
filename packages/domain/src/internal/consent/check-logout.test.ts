// biome-ignore-all lint/style/useNamingConvention: OpenID Connect names its parameters.
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { type CertifiedIssuerOptions, startCertifiedIssuer } from "../../testing/certified-issuer.ts";
import { checkLogout } from "./check-logout.ts";

const CLIENT = {
  clientId: "quorate",
  redirectUri: "https://pay.example/consent/callback",
  claim: "sub",
  scope: "openid",
};

async function check(options: Partial<CertifiedIssuerOptions>): Promise<string> {
  await using server = await startCertifiedIssuer({ ...options, getCallback: () => CLIENT.redirectUri });
  return await checkLogout({ ...CLIENT, issuer: server.issuer });
}

test("finds out whether an issuer offers a logout, and allows the way back", async () => {
  assert.deepEqual([await check({}), await check({ offersLogout: false })], ["allowed", "none"]);

  const { message } = await assertCode(check({ allowsLogoutRedirect: false }), "DOMAIN_CONFIG");
  assert.match(message, /Allow https:\/\/pay.example\/consent\/callback there as a post-logout/);
});

test("claims nothing about an issuer that answers every logout alike, and refuses one that is down", async (t) => {
  const issuer = "https://login.example";
  const metadata = { issuer, end_session_endpoint: issuer };
  let status = 200;
  t.mock.method(globalThis, "fetch", async (url: unknown) => {
    const isDiscovery = `${url}`.includes(".well-known") && status !== 503;
    return isDiscovery ? Response.json(metadata) : new Response("", { status });
  });
  for (status of [200, 400]) assert.equal(await checkLogout({ ...CLIENT, issuer }), "unknown");

  status = 503;
  assert.match((await assertCode(checkLogout({ ...CLIENT, issuer }), "DOMAIN_CONFIG")).message, /can't be used/);
});
