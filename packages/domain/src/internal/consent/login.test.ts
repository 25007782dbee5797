import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { readAuditEntries } from "../../testing/audit-entries.ts";
import { ConsentSite } from "../../testing/consent-site.ts";
import { FormBrowser } from "../../testing/form-browser.ts";
import { type IssuerBehavior, startIssuer } from "../../testing/strict-issuer.ts";
import { createLogin, readReference } from "./login.ts";

const CLIENT = {
  clientId: "page",
  clientSecret: "r-i/ght",
  redirectUri: "http://127.0.0.1/consent/callback",
  claim: "sub",
  scope: "openid",
};

/** Presses "Sign in" on the consent page. */
async function signIn(t: TestContext, behavior: IssuerBehavior, settings: object = {}) {
  const issuer = await startIssuer(t, behavior, (): string => new URL("callback", check.url).href);
  const info = t.mock.fn();
  const site = await ConsentSite.start(t, { login: { ...CLIENT, issuer, ...settings } }, { ...silentLogger, info });
  const check = await site.invite();

  const browser = new FormBrowser();
  await browser.open(check.url);
  await browser.submit({ action: "login" });

  const logged = info.mock.calls.find(({ arguments: [event] }) => event === "login_failed")?.arguments[1];
  return {
    site,
    check,
    browser,
    issuer,
    showsRecord: browser.html.includes("52,000"),
    html: browser.html,
    log: JSON.stringify(logged),
  };
}

test("every sign-in asks for a new login, whatever the issuer's clock says", async (t) => {
  assert.ok((await signIn(t, { sessionAgeS: 60, clockOffsetS: -300 })).showsRecord);
});

test("a consent's audit entry says when, which login, which asker and which question, bought or not", async (t) => {
  const { site, check, browser, issuer } = await signIn(t, {});
  const { asker, statement } = check.invitation.request;
  const consent = { at: site.world.now(), signIn: { method: "login", issuer, account: "E1" }, statement };
  const assertLogged = async (outcome: string): Promise<void> => {
    const [entry, ...others] = await readAuditEntries(site.world.state, { since: 0, limit: 9, withUnused: true });
    assert.partialDeepStrictEqual(entry, { reference: "E1", outcome, asker, consent });
    assert.deepEqual(others, []);
  };

  await Promise.all([browser.submit({ action: "agree" }), browser.submit({ action: "agree" })]);
  await assertLogged("consented");
  assert.deepEqual(
    await readAuditEntries(site.world.state, { since: 0, limit: 9 }),
    [],
    "only queries are listed by default",
  );
  await site.deliver();
  await check.quote();
  await assertLogged("quoted");

  await site.world.quote();
  assert.deepEqual((await readAuditEntries(site.world.state, { since: 0, limit: 1 }))[0]?.consent?.signIn, {
    method: "own key",
  });
});

test("a session that someone left open shows no record, and both the page and the log say why", async (t) => {
  const { showsRecord, html, log } = await signIn(t, { sessionAgeS: 60, ignoresPrompt: true });
  assert.equal(showsRecord, false);
  assert.match(html, /earlier sign-in was reused/);
  assert.match(log, /reused a session/);
});

test("an issuer that doesn't prove a fresh login needs the operator's opt-out", async (t) => {
  const { showsRecord, html, log } = await signIn(t, { omitsAuthTime: true });
  assert.equal(showsRecord, false);
  assert.match(html, /set up correctly/);
  assert.match(log, /no auth_time.*allowStaleLogin/);

  assert.ok((await signIn(t, { omitsAuthTime: true }, { allowStaleLogin: true })).showsRecord);
});

test("Glewlwyd's auth_time of 0 is the operator's problem, and not a session that was left open", async (t) => {
  const { html, log } = await signIn(t, { fixedAuthTime: 0 });
  assert.match(html, /set up correctly/);
  assert.match(log, /no auth_time.*allowStaleLogin/);
});

test("a client may be registered for POST, or for HTTP Basic with or without escapes", async (t) => {
  for (const method of ["basic", "unescaped basic", "post"] as const)
    assert.ok((await signIn(t, { method })).showsRecord, method);
});

test("the log has the issuer's reason for refusing the client", async (t) => {
  const { html, log } = await signIn(t, {}, { clientSecret: "wrong" });
  assert.match(html, /set up correctly/);
  assert.match(log, /invalid_client.*Wrong secret or method/);
});

test("an issuer that stands for many tenants is refused", async (t) => {
  const host = "https://login.microsoftonline.com";
  t.mock.method(globalThis, "fetch", async () => Response.json({ issuer: `${host}/{tenantid}/v2.0` }));

  await assert.rejects(createLogin({ ...CLIENT, issuer: `${host}/organizations/v2.0` }).start(false), /many tenants/);
});

test("a login's reference is a text or a whole number, and never an unverified address", () => {
  assert.equal(readReference({ employee: 42 }, "employee"), "42");
  for (const employee of [undefined, ["E-1"], 2 ** 53])
    assert.throws(() => readReference({ employee }, "employee"), /no claim/);

  const claims = JSON.parse('{ "email": "ada@pay.example", "email_verified": true }');
  assert.equal(readReference(claims, "email"), "ada@pay.example");
  assert.throws(() => readReference({ email: claims.email }, "email"), /hasn't verified/);
});
