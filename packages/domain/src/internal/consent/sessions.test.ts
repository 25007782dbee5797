import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ConsentSite } from "../../testing/consent-site.ts";
import { openVisit } from "../../testing/consent-visit.ts";
import type { FormBrowser } from "../../testing/form-browser.ts";

const REVIEW = "May we tell them yes?";
const ENTRY = "Enter your code";
const ENDED = "This link doesn't work anymore";
const UNSENT = /didn&#39;t take effect/;

async function openReview(t: TestContext) {
  const site = await ConsentSite.start(t);
  const check = await site.invite();
  Object.assign(check.invitation, { returnUrl: "https://lender.example/result" });
  return { site, check, browser: await site.signIn(check) };
}

/** Where a screen goes when it's idle, or comes from the history. */
const getExit = ({ url, html }: FormBrowser): string => new URL(`${/url=(\?left=[\w-]+)/.exec(html)?.[1]}`, url).href;

/** What a screen's script does when it's left. */
const dropView = (browser: FormBrowser): FormBrowser => browser.copy(/^quorate-(?!view-)/);

test("each screen renews a session for two minutes, also after a restart", async (t) => {
  const { site, browser } = await openReview(t);
  await site.world.restart();

  for (const [idleMs, title] of [
    [119_000, REVIEW],
    [119_000, REVIEW],
    [120_000, ENTRY],
  ] as const) {
    site.world.clock.advance(idleMs);
    await browser.open();
    assert.equal(browser.title, title);
  }
});

for (const [name, end] of Object.entries<(browser: FormBrowser, site: ConsentSite) => Promise<unknown>>({
  "signing out": (browser) => browser.submit({ action: "signOut" }),
  "leaving the screen": (browser) => dropView(browser).open(),
  "the screen's exit": (browser) => browser.open(getExit(browser)),
  "another link": async (browser, site) => browser.open((await site.invite()).url),
  "two idle minutes": async (_, site) => site.world.clock.advance(120_000),
})) {
  test(`after ${name}, not even a copy of the cookies shows the record or agrees`, async (t) => {
    const { site, check, browser } = await openReview(t);
    const [reader, signer] = [browser.copy(), browser.copy()];
    await end(browser, site);

    await reader.open();
    assert.doesNotMatch(reader.html, /Ada|52,000/);

    await signer.submit({ action: "agree" });
    await site.deliver();
    assert.deepEqual([signer.title, check.replies], [ENTRY, []]);
    assert.match(signer.html, UNSENT);
  });
}

test("an ended session is remembered until its last cookie has expired", async (t) => {
  const { site, visit, signIn } = await openVisit(t);
  signIn();
  const first = visit.sessions.find() ?? assert.fail();
  signIn();
  site.world.clock.advance(599_000);
  visit.sessions.end();

  visit.cookies.set("session", first);
  assert.equal(visit.sessions.find(), undefined);
});

test("a forgotten tab neither shows nor ends a later session", async (t) => {
  const { site, browser } = await openReview(t);
  const exit = getExit(browser);

  for (const url of [browser.url, (await site.invite()).url]) {
    await browser.open(url);
    if (browser.title === ENTRY) await browser.submit({ action: "code", code: site.createCode() });
    await browser.open(exit);
    assert.equal(browser.title, ENTRY);

    await browser.open(url);
    assert.equal(browser.title, REVIEW);
  }
});

test("whoever comes after a decision sees neither it nor the way to the asker's", async (t) => {
  const { site, check, browser } = await openReview(t);
  await browser.submit({ action: "agree" });
  await site.deliver();
  await browser.open(check.url);
  assert.match(browser.html, /was sent.*lender\.example.*Sign out/s);

  const next = dropView(browser);
  await next.open(`${check.url}?agreed`);
  assert.equal(next.title, ENDED);
  assert.doesNotMatch(next.html, /lender\.example/);
});

test("the way back survives ten minutes of sleep during the wait, and two once it's shown", async (t) => {
  const { site, check, browser } = await openReview(t);
  await browser.submit({ action: "agree" });
  assert.match(browser.html, /data-limit="600".*Sending your consent/s);
  const late = browser.copy();
  await site.deliver();

  site.world.clock.advance(599_000);
  await browser.open(check.url);
  assert.match(browser.html, /data-limit="120".*was sent.*lender\.example/s);

  site.world.clock.advance(1_000);
  await late.open(check.url);
  site.world.clock.advance(119_000);
  await browser.open(check.url);
  assert.deepEqual([late.title, browser.title], [ENDED, ENDED]);
});

test("a code doesn't outlast two idle minutes in a decision's session", async (t) => {
  const { site, check, browser } = await openReview(t);
  await browser.submit({ action: "agree" });
  site.world.domain.consent?.replies.drop(check.invitation.secret);
  site.world.clock.advance(120_000);
  await browser.open();
  assert.match(browser.html, /Enter your code.*nothing was sent/s);
});

test("an ended link says not to apply again, in the same words after either decision", async (t) => {
  const pages = new Set<string>();
  for (const action of ["agree", "decline"]) {
    const site = await ConsentSite.start(t);
    const check = await site.invite();
    await (await site.signIn(check)).submit({ action });
    pages.add(await (await fetch(check.url)).text());
  }
  assert.equal(pages.size, 1);
  assert.match([...pages].join(), /If you already agreed.*apply again/);
});

test('an "I agree" says that it failed if the link was declined or has expired', async (t) => {
  const { site, check, browser } = await openReview(t);
  const tab = browser.copy();
  await fetch(check.url, { method: "POST", body: new URLSearchParams({ action: "decline" }), redirect: "manual" });
  await browser.submit({ action: "agree" });
  site.world.clock.advance(3_600_000);
  await tab.submit({ action: "agree" });

  for (const { title, html } of [browser, tab]) assert.deepEqual([title, UNSENT.test(html)], [ENDED, true]);
  assert.doesNotMatch(browser.html, /already agreed/);
});
