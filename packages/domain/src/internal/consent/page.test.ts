import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { describe, it } from "node:test";
import { setImmediate } from "node:timers/promises";
import { openIdentity, sealIdentity } from "@quorate/proofs/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import { ConsentSite } from "../../testing/consent-site.ts";
import { FormBrowser } from "../../testing/form-browser.ts";
import { asker, day, income, papers, startS, type World } from "../../testing/world.ts";
import { createEnrollmentCodes } from "../offline.ts";
import type { IssuedCode } from "../operations.ts";
import { sendAgreements } from "./decide.ts";

const REVIEW = "May we tell them yes?";
const ENDED = "This link doesn't work anymore";
const friend = { name: "Sam Friend", birthDate: "1991-02-03", documentNumber: "F1" };

async function importIncome(world: World, amount: number, reference = "E1"): Promise<void> {
  const period = `${day(startS - 86_400 * 30)},${day(startS + 86_400 * 30)}`;
  world.close();
  await world.importCsv(`employee,income,from,until,budget\n${reference},${amount},${period},3\n`);
  await world.open();
}

describe("the consent page", () => {
  it("shares one answer limit between new browsers and the person's own key, which keeps working", async (t) => {
    const site = await ConsentSite.start(t);
    for (let round = 0; round < 2; round += 1) {
      const check = await site.invite();
      await (await site.signIn(check)).submit({ action: "agree" });
      await site.deliver();
      await check.quote();
    }

    await site.world.quote();
    assert.deepEqual(
      (await site.world.records()).records.map(({ used }) => used),
      [3],
    );
    assert.equal((await site.signIn(await site.invite())).title, "Your record has reached its answer limit");
  });

  it("sends a consent once, after its leaf is published, despite a restart and failing relays", async (t) => {
    const site = await ConsentSite.start(t);
    const check = await site.invite();
    const browser = await site.signIn(check);
    await Promise.all([browser.submit({ action: "agree" }), browser.submit({ action: "agree" })]);
    await sendAgreements(site.world.domain.consent ?? assert.fail());
    assert.deepEqual([browser.title, browser.response.headers.has("refresh")], ["Sending your consent", true]);

    for (let waitedS = 0; waitedS <= 600; waitedS += 100) {
      site.world.clock.advance(100_000);
      await browser.open();
    }
    assert.deepEqual([browser.title, browser.response.headers.has("refresh")], ["Your consent isn't sent yet", false]);

    await site.world.restart();
    site.hasRelays = false;
    await site.deliver();
    await browser.open();
    assert.deepEqual([browser.title, check.replies.length], ["That didn't work", 0]);

    site.hasRelays = true;
    await site.deliver();
    await site.deliver();
    await browser.open();
    assert.deepEqual([browser.title, check.replies.length], ["Your consent was sent", 1]);
  });

  it("sends a backlog of consents a few at a time", async (t) => {
    const site = await ConsentSite.start(t);
    const { mailbox, replies } = site.world.domain.consent ?? assert.fail();
    await (await site.signIn(await site.invite())).submit({ action: "agree" });
    const [first = assert.fail()] = replies.listUnsent(0);
    for (let copy = 1; copy < 20; copy += 1)
      replies.addAgreement({ ...first, invitation: { ...first.invitation, secret: `${copy}` } });

    const inFlight = { now: 0, max: 0 };
    t.mock.method(mailbox, "send", async () => {
      inFlight.max = Math.max(inFlight.max, ++inFlight.now);
      await setImmediate();
      inFlight.now -= 1;
    });
    await site.deliver();
    assert.deepEqual([inFlight.max, replies.listUnsent(0)], [8, []]);
  });

  it("never answers from another record than the one that it showed", async (t) => {
    const site = await ConsentSite.start(t);
    const check = await site.invite();
    const browser = await site.signIn(check);
    await importIncome(site.world, 40_000);
    await browser.submit({ action: "agree" });
    assert.match(browser.html, /tell them no.*has just changed.*40,000/s);

    await browser.submit({ action: "agree" });
    await importIncome(site.world, 41_000);
    await site.deliver();
    await browser.open();
    assert.match(browser.html, /has just changed.*41,000/s);
    assert.equal(check.replies.length, 0);

    await browser.submit({ action: "agree" });
    await site.deliver();
    await importIncome(site.world, 60_000);
    await assertCode(check.quote(), "CANNOT_ANSWER");
  });

  it("tells someone who only has the link nothing about the person or their decision", async (t) => {
    const site = await ConsentSite.start(t);
    const [known, unknown] = [await site.invite(), await site.invite({ named: friend })];
    const stranger = new FormBrowser();
    const read = (url: string): Promise<string> => stranger.open(url).then(() => stranger.html);
    assert.equal(await read(known.url), await read(unknown.url));

    await new FormBrowser().open(unknown.url, {}, new URLSearchParams({ action: "decline" }));
    await (await site.signIn(known)).submit({ action: "agree" });
    assert.equal(await read(known.url), await read(unknown.url));
    assert.deepEqual([stranger.title, unknown.replies], [ENDED, ["declined"]]);
  });

  it("serves no frame, script or foreign form, and escapes the asker's name", async (t) => {
    const site = await ConsentSite.start(t);
    const check = await site.invite({ askerName: "<img src=x>" });
    const browser = await site.signIn(check);
    assert.match(browser.html, /&#60;img src=x&#62;/);
    assert.match(
      `${browser.response.headers.get("content-security-policy")}`,
      /^default-src 'none'.*frame-ancestors 'none'/,
    );
    assert.equal(browser.response.headers.has("access-control-allow-origin"), false);

    await browser.submit({ action: "agree" }, { "sec-fetch-site": "same-site" });
    assert.equal(browser.response.status, 403);
    for (const destination of ["iframe", "empty"]) {
      await browser.open(check.url, { "sec-fetch-dest": destination });
      assert.equal(browser.response.status, 403);
    }

    await browser.submit({ action: "agree", token: "guessed" });
    await site.deliver();
    assert.deepEqual(check.replies, []);
  });

  it("opens no link that is unknown, late, another provider's or about a made-up attribute", async (t) => {
    const site = await ConsentSite.start(t);
    const statement = { ...site.world.atLeast("1"), attribute: { ...income, name: "shoe size" } };
    const [unknown, late, foreign] = [await site.invite(), await site.invite(), await site.invite()];
    site.checks.delete(unknown.invitation.secret);
    Object.assign(late.invitation, { deadline: startS });
    Object.assign(foreign.invitation.request, { provider: testAddress(9) });

    const browser = new FormBrowser();
    for (const { url } of [unknown, late, foreign, await site.invite({ statement })]) {
      await browser.open(url);
      assert.deepEqual([browser.response.status, browser.title], [404, ENDED]);
    }
    await browser.open(late.url, { "accept-language": "de-AT,en;q=0.5" });
    assert.equal(browser.title, "Dieser Link gilt nicht mehr");
  });

  it("opens no link of an asker that it wouldn't answer, or of someone who only claims a listed address", async (t) => {
    const site = await ConsentSite.start(t, { askers: { mode: "listed", allow: [asker.address] } });
    const stranger = privateKeyToAccount(testHash(7));
    await assertCode(site.world.domain.key(site.world.contextOf(stranger.address), "test"), "CANNOT_ANSWER");

    const open = async (claimed: typeof asker, signer?: typeof asker): Promise<number> => {
      const { url, invitation } = await site.invite();
      const signed = signer && { digest: testHash(1), signature: await signer.sign({ hash: testHash(1) }) };
      Object.assign(invitation, { signed, request: { ...invitation.request, asker: claimed.address } });
      return (await fetch(url)).status;
    };
    assert.equal(await open(asker, asker), 200);
    assert.deepEqual([await open(stranger, stranger), await open(asker, stranger), await open(asker)], [403, 403, 403]);
  });

  it("names who is signed in, and links to the operator's privacy notice and contact", async (t) => {
    const site = await ConsentSite.start(t, { privacyUrl: "https://pay.example/privacy", contact: "help@pay.example" });
    const { html } = await site.signIn(await site.invite());
    assert.match(html, /Signed in as <bdi>Ada Lovelace.*"https:\/\/pay.example\/privacy".*"mailto:help@pay.example"/s);
    assert.doesNotMatch(html, /also get your name/);
  });

  it("lets an asker's web app test whether a link opens", async (t) => {
    const { url } = await (await ConsentSite.start(t)).invite();
    const probe = (link: string) => fetch(link, { method: "HEAD", headers: { "sec-fetch-dest": "empty" } });
    const [known, unknown] = [await probe(url), await probe(`${url}x`)];
    assert.deepEqual(
      [known.status, unknown.status, unknown.headers.get("access-control-allow-origin")],
      [200, 404, "*"],
    );
  });

  it("takes a code once, and remembers a browser on request, until it signs out or another code comes", async (t) => {
    const site = await ConsentSite.start(t);
    const [check, code] = [await site.invite(), site.createCode()];
    assert.match((await site.signIn(check, "123")).html, /16 letters/);
    const shared = await site.signIn(check, code.toLowerCase());
    assert.deepEqual([shared.title, site.world.domain.status().datasets[0]?.pending], [REVIEW, 0]);
    await shared.open((await site.invite()).url);
    assert.equal(shared.title, "Enter your code");

    // A double tap arrives without the first one's cookie.
    const browser = new FormBrowser();
    await browser.open(check.url);
    await browser.submit({ action: "code", code, remember: "on" });
    site.world.clock.advance(10_000);
    assert.match((await site.signIn(check, code)).html, /it was used/);

    site.world.clock.advance(600_000);
    await browser.open((await site.invite()).url);
    assert.equal(browser.title, REVIEW);
    assert.match(browser.html, /Sign out/);

    const tablet = browser.copy();
    await tablet.open((await site.invite({ named: friend })).url);
    assert.match(tablet.html, /match your account.*Sign out/s);
    assert.doesNotMatch(tablet.html, /Ada|E1<|52,000|Signed in as/);
    await tablet.open(browser.url);
    assert.equal(tablet.title, REVIEW, "an asker's typo costs no sign-in");
    await tablet.submit({ action: "signOut" });
    await tablet.open(browser.url);
    assert.equal(tablet.title, "Enter your code");

    site.createCode();
    await browser.open();
    assert.equal(browser.title, "Enter your code");
  });

  it("cancels a code after five links with other ID details, but not after retries on one", async (t) => {
    const site = await ConsentSite.start(t);
    const mistyped = await site.invite({ named: friend });
    for (const [link, title] of [
      [mistyped, REVIEW],
      [undefined, "Enter your code"],
    ] as const) {
      const code = site.createCode();
      for (let attempt = 0; attempt < 5; attempt += 1)
        assert.match((await site.signIn(link ?? (await site.invite({ named: friend })), code)).html, /match this code/);
      assert.equal((await site.signIn(await site.invite(), code)).title, title);
    }
  });

  it("takes codes that were made in bulk, which leave valid ones alone", async (t) => {
    const site = await ConsentSite.start(t);
    const { world } = site;
    await importIncome(world, 1, "E2");
    const create = (all: boolean): Promise<IssuedCode[]> =>
      Readable.from(createEnrollmentCodes({ ...world, all, codeLifeS: 1e9 })).toArray();

    world.close();
    const rounds = [await create(false), await create(false), await create(true)];
    await world.open();
    assert.deepEqual(
      rounds.map((codes) => codes.map(({ reference }) => reference).join()),
      ["E1,E2", "", "E1,E2"],
    );
    assert.equal((await site.signIn(await site.invite(), rounds[2]?.[0]?.code ?? "")).title, REVIEW);
  });

  it("reads an invitation without an identity, and replies with its own spelling of the name", async (t) => {
    const site = await ConsentSite.start(t);
    const check = await site.invite();
    Object.assign(check.invitation, {
      identity: undefined,
      papers: await sealIdentity({ ...papers, name: "LOVELACE, Ada" }),
    });
    const browser = await site.signIn(check);
    assert.match(browser.html, /also get your name.*Ada Lovelace/s);
    await browser.submit({ action: "agree" });
    await site.deliver();
    assert.deepEqual(await openIdentity((check.replies[0] as { papers: string }).papers, papers), papers);
  });

  it("still takes codes while the login is down", async (t) => {
    const login = {
      issuer: "http://127.0.0.1:1",
      clientId: "page",
      redirectUri: "https://pay.example/a/consent/callback",
    };
    const site = await ConsentSite.start(t, { login });
    assert.equal(site.world.domain.info().consentPage?.url, "https://pay.example/a/consent/");

    const browser = await site.signIn(await site.invite());
    assert.equal(browser.title, REVIEW);
    await browser.submit({ action: "switch" });
    assert.match(browser.html, /The sign-in didn/);
  });
});
