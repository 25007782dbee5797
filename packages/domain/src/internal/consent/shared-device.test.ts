import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { type CertifiedIssuerOptions, PASSWORD, startCertifiedIssuer } from "../../testing/certified-issuer.ts";
import { ConsentSite } from "../../testing/consent-site.ts";
import { FormBrowser } from "../../testing/form-browser.ts";

const REVIEW = "May we tell them yes?";
const STILL_SIGNED_IN = /still signed in/;

type Setup = Pick<CertifiedIssuerOptions, "allowsLogoutRedirect" | "offersLogout" | "paddingBytes">;

/** A lender's link on a tablet, and a data provider with a real issuer. */
async function openLink(t: TestContext, options: Setup = {}) {
  const getCallback = (): string => new URL("callback", check.url).href;
  const server = await startCertifiedIssuer({ ...options, getCallback });
  t.after(() => server[Symbol.asyncDispose]());

  const { issuer, clientSecret, portalUrl } = server;
  const login = { issuer, clientId: "quorate", clientSecret, redirectUri: "http://127.0.0.1/consent/callback" };
  const site = await ConsentSite.start(t, { login });
  const check = await site.invite();
  // The page's port is only known now.
  Object.assign(site.world.domain.consent?.config.login ?? assert.fail(), { redirectUri: getCallback() });
  const returnUrl = new URL("/lender", check.url).href;
  Object.assign(check.invitation, { returnUrl });

  const tablet = new FormBrowser();
  await tablet.open(check.url);
  return {
    site,
    check,
    tablet,
    returnUrl,
    async logIn(employee = "E1"): Promise<void> {
      await tablet.submit({ action: "login" });
      await tablet.submit({ employee, password: PASSWORD });
    },
    async opensPayslips(): Promise<boolean> {
      await tablet.open(portalUrl);
      assert.match(tablet.title, /^(Payslips|Log in)$/);
      return tablet.title === "Payslips";
    },
  };
}

test("agreeing signs the person out before the consent is sent, and still leads back to the lender", async (t) => {
  const { site, check, tablet, returnUrl, logIn, opensPayslips } = await openLink(t);
  await logIn();
  await tablet.submit({ action: "agree" });
  assert.match(tablet.url, /id_token_hint=/);
  await tablet.submit({ logout: "yes" });
  const sending = tablet.url;
  assert.equal(tablet.title, "Sending your consent");
  assert.doesNotMatch(tablet.html, STILL_SIGNED_IN);
  assert.equal(await opensPayslips(), false);

  await site.deliver();
  await tablet.open(sending);
  assert.deepEqual([tablet.url, check.replies.length], [returnUrl, 1]);
});

test("declining at an obstacle signs the person out, even if the ID token is too large for a cookie", async (t) => {
  const setup = { paddingBytes: 9_000 };
  const { check, tablet, returnUrl, logIn, opensPayslips } = await openLink(t, setup);
  await logIn("nobody");
  assert.match(tablet.html, /no records for this account/);
  await tablet.submit({ action: "decline" });
  await tablet.submit({ logout: "yes" });
  assert.deepEqual([tablet.url, check.replies, await opensPayslips()], [returnUrl, ["declined"], false]);
});

test("if the issuer has no logout, the page says that the person is still signed in", async (t) => {
  const setup = { offersLogout: false };
  const { tablet, returnUrl, logIn, opensPayslips } = await openLink(t, setup);
  await logIn();
  await tablet.submit({ action: "decline" });
  assert.match(tablet.html, /You declined.*still signed in.*sign you out from here/s);
  assert.deepEqual([tablet.html.includes(`href="${returnUrl}"`), await opensPayslips()], [true, true]);
});

test("a logout that fails costs neither the consent nor the way back", async (t) => {
  const setup = { allowsLogoutRedirect: false };
  const { site, check, tablet, returnUrl, logIn } = await openLink(t, setup);
  await logIn();
  await tablet.submit({ action: "agree" });
  assert.match(tablet.html, /not registered/);

  await site.deliver();
  await tablet.open(`${check.url}?left=review`);
  assert.match(tablet.html, /was sent.*still signed in/s);
  assert.deepEqual([tablet.html.includes(`href="${returnUrl}"`), check.replies.length], [true, 1]);
});

test("a logout that wouldn't lead back is only offered, beside the way to the lender", async (t) => {
  const { site, check, tablet, returnUrl, logIn, opensPayslips } = await openLink(t, { allowsLogoutRedirect: false });
  site.logout.leadsBack = false;
  await logIn();
  await tablet.submit({ action: "agree" });
  assert.equal(tablet.title, "Sending your consent");
  await site.deliver();
  await tablet.open();
  assert.match(tablet.html, /was sent.*still signed in.*value="signOut" formtarget="_blank"/s);

  const next = tablet.copy(/^quorate-issuer/);
  await next.open((await site.invite()).url);
  assert.equal(next.title, "Someone's asking about you");

  await tablet.submit({ action: "signOut" });
  await tablet.submit({ logout: "yes" });
  assert.deepEqual([tablet.title, await opensPayslips()], ["Signed out", false]);
  await tablet.open(check.url);
  assert.ok(tablet.html.includes(`href="${returnUrl}"`));
});

test("someone who lingers at the issuer's logout still gets back to the lender", async (t) => {
  const { site, tablet, returnUrl, logIn } = await openLink(t);
  await logIn();
  await tablet.submit({ action: "agree" });
  await site.deliver();
  site.world.clock.advance(599_000);
  await tablet.submit({ logout: "yes" });
  assert.equal(tablet.url, returnUrl);
});

test("signing out at the issuer after a decision keeps the way back, and signing out again ends it", async (t) => {
  const { site, check, tablet, returnUrl, logIn } = await openLink(t);
  await logIn();
  await tablet.submit({ action: "agree" });
  await site.deliver();
  await tablet.open(check.url);
  await tablet.submit({ action: "signOut" });
  await tablet.submit({ logout: "yes" });
  assert.deepEqual([tablet.html.includes(`href="${returnUrl}"`), STILL_SIGNED_IN.test(tablet.html)], [true, false]);

  await tablet.submit({ action: "signOut" });
  await tablet.open(check.url);
  assert.equal(tablet.title, "This link doesn't work anymore");
});

test("every way to end a session leads through the issuer's logout, and then on", async (t) => {
  const { site, check, tablet, logIn, opensPayslips } = await openLink(t);
  const next = await site.invite();
  const agreeLate = async (): Promise<void> => {
    site.world.clock.advance(120_000);
    await tablet.submit({ action: "agree" });
  };

  for (const [employee, end, page] of [
    ["E2", () => tablet.submit({ action: "signOut" }), /asking about you.*signed out of this page/s],
    ["E3", () => tablet.open(next.url), /asking about you/],
    ["E4", () => tablet.submit({ action: "switch" }), /<h1>Log in/],
    ["E1", agreeLate, /asking about you.*take effect/s],
  ] as const) {
    await tablet.open(check.url);
    await logIn(employee);
    assert.match(tablet.html, /Signed in as/);
    await end();
    await tablet.submit({ logout: "yes" });

    assert.match(tablet.html, page);
    assert.doesNotMatch(tablet.html, STILL_SIGNED_IN);
    assert.equal(await opensPayslips(), false);
  }
});

test("someone who skips the issuer's logout can still sign out after their link has expired", async (t) => {
  const { site, check, tablet, logIn, opensPayslips } = await openLink(t);
  await logIn();
  site.world.clock.advance(86_399_000);
  await tablet.open();
  assert.equal(tablet.title, "Sign out?");

  await tablet.open(check.url);
  assert.match(tablet.html, /work anymore.*still signed in/s);
  await tablet.submit({ action: "signOut" });
  await tablet.submit({ logout: "yes" });
  assert.doesNotMatch(tablet.html, STILL_SIGNED_IN);
  assert.equal(await opensPayslips(), false);
});

test("a sign-in that someone began earlier can't pick up the applicant's session", async (t) => {
  const { site, tablet, logIn } = await openLink(t);
  const pressed = await fetch((await site.invite()).url, {
    method: "POST",
    body: new URLSearchParams({ action: "login" }),
    redirect: "manual",
  });
  const earlier = new URL(`${pressed.headers.get("location")}`);
  earlier.searchParams.delete("prompt");

  await logIn();
  assert.equal(tablet.title, REVIEW);

  // The tablet has no sign-in of its own under way, so it leaves the code unused.
  await tablet.open(earlier.href);
  assert.match(tablet.url, /callback\?code=/);
  const cookie = `${pressed.headers.getSetCookie().find((line) => line.startsWith("quorate-attempt="))}`;
  const finished = await fetch(tablet.url, { headers: { cookie }, redirect: "manual" });
  assert.match(`${finished.headers.get("location")}`, /failed=stale$/);
  assert.doesNotMatch(finished.headers.getSetCookie().join(), /quorate-session=/);
});
