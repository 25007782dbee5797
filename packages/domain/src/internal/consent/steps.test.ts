import assert from "node:assert/strict";
import { test } from "node:test";
import { NOBODY } from "@quorate/proofs/internal";
import { openVisit } from "../../testing/consent-visit.ts";
import type { Link } from "./links.ts";
import type { Login, LoginChecks } from "./login.ts";
import { type Review, reviewLink } from "./review.ts";
import { findSession, redeemCode } from "./sign-in.ts";
import { finishLogin, showLink, submitForm, type Visit } from "./steps.ts";

const checks = {} as LoginChecks;
const login: Login = {
  start: async (isSwitching) => ({ url: isSwitching ? "switch" : "login", checks }),
  finish: () => Promise.reject(new Error("refused")),
};

const show = (visit: Visit, link: Link, query = "") => showLink(visit, link, new URLSearchParams(query));
const submit = (visit: Visit, link: Link, form: string) => submitForm(visit, link, new URLSearchParams(form));
const redirect = (url: string) => ({ kind: "redirect", url });

test("a login counts only for its own link, and only if it was fresh", async (t) => {
  const { visit, link, subject, signIn } = await openVisit(t);
  for (const [change, id] of [[{}, subject.id], [{ secret: "other" }], [{ account: undefined }]] as const) {
    signIn(change);
    assert.equal(findSession(visit, link, visit.cookies)?.subject?.id, id);
  }
});

test("a code's owner needs ID details, and a concurrent request can use the code up", async (t) => {
  const { site, visit, link, subject } = await openVisit(t);
  const redeem = (code: string, context = visit) =>
    redeemCode(context, link, visit.cookies, new URLSearchParams({ code }));
  const byCode = () => ({ subject: { ...subject, person: NOBODY }, isUsed: false });
  assert.equal(
    await redeem(site.createCode(), { ...visit, subjects: { ...visit.subjects, byCode } }),
    "codeNoIdentity",
  );

  const redeeming = redeem(site.createCode());
  visit.subjects.useCode(subject.id);
  assert.equal(await redeeming, "codeUnknown");

  const code = site.createCode();
  for (const problem of [undefined, undefined, "codeUnknown"]) {
    assert.equal(await redeem(code), problem, "a double tap doesn't extend the time for the next");
    site.world.clock.advance(5_000);
  }
});

test("a new sign-in ends the old one, and its callback needs a login and an attempt", async (t) => {
  const { visit, link, signIn } = await openVisit(t);
  const [withLogin, query] = [{ ...visit, login }, new URLSearchParams()];
  for (const action of ["login", "switch"]) {
    signIn();
    assert.deepEqual(
      [await submit(withLogin, link, `action=${action}`), visit.cookies.get("login")],
      [redirect(action), undefined],
    );
  }

  assert.deepEqual(await finishLogin(visit, query), { kind: "lost" });
  assert.deepEqual(await finishLogin(withLogin, query), redirect(`./${link.secret}?failed`));
  assert.deepEqual(await finishLogin(withLogin, query), { kind: "lost" });
  for (const form of ["action=login", "action=dance"])
    assert.deepEqual(await submit(visit, link, form), redirect(`./${link.secret}`));
  assert.equal((await show(withLogin, link, "code")).kind, "code");
  assert.partialDeepStrictEqual(await show(withLogin, link), { kind: "start", hasChanged: false });
});

test("a consent takes a session and this link's token, can't be declined after, and is shown only to its giver", async (t) => {
  const { site, visit, link, subject, signIn } = await openVisit(t);
  const getForm = async (shown: Link) =>
    `action=agree&token=${((await reviewLink(visit, shown, subject)) as Review).token}`;
  await submit(visit, link, await getForm(link));
  signIn();
  await submit(visit, link, await getForm({ ...link, secret: "other" }));
  assert.equal(visit.replies.find(link.secret), undefined);

  await submit(visit, link, await getForm(link));
  await submit(visit, link, "action=decline");
  site.world.clock.advance(600_000);
  assert.deepEqual([(await show(visit, link)).kind, site.checks.get(link.secret)?.replies], ["sending", []]);

  visit.cookies.clear("ending");
  signIn();
  const somebodyElse = { ...visit.subjects, byLogin: () => ({ ...subject, id: subject.id + 1 }) };
  assert.equal((await show({ ...visit, subjects: somebodyElse }, link)).kind, "ended");
});

test("agreeing ends a login, so a record that changes afterward isn't shown to the next user", async (t) => {
  const { visit, link, subject, signIn } = await openVisit(t);
  const { token } = (await reviewLink(visit, link, subject)) as Review;
  signIn();
  await submit(visit, link, `action=agree&token=${token}`);

  visit.replies.drop(link.secret);
  assert.partialDeepStrictEqual(await show({ ...visit, login }, link, "agreed"), { kind: "start", hasChanged: true });
});

test("a double tap signs out too, and another site's link to the callback doesn't prevent that", async (t) => {
  const { visit, link, subject, signIn } = await openVisit(t);
  const { token } = (await reviewLink(visit, link, subject)) as Review;
  visit.cookies.set("issuer", { secret: link.secret, logout: { url: "logout", returns: true } });
  await finishLogin({ ...visit, login }, new URLSearchParams());

  for (const tap of ["first", "second"]) {
    signIn();
    visit.cookies.clear("ending");
    assert.deepEqual(await submit(visit, link, `action=agree&token=${token}`), redirect("logout"), tap);
    assert.deepEqual([visit.cookies.get("login"), (await show(visit, link)).kind], [undefined, "sending"], tap);
  }
});

test("a decision ends a code's session, and leaves another link's sign-in alone", async (t) => {
  const { site, visit, link, signIn } = await openVisit(t);
  await redeemCode(visit, link, visit.cookies, new URLSearchParams({ code: site.createCode() }));
  signIn({ secret: "other" });
  visit.cookies.set("issuer", { secret: "other", logout: { url: "logout", returns: true } });

  assert.equal((await submit(visit, link, "action=decline")).kind, "declined");
  assert.deepEqual([visit.cookies.get("code"), visit.cookies.get("login")?.secret], [undefined, "other"]);

  visit.cookies.set("code", { secret: "other", code: "1" });
  assert.deepEqual([(await show(visit, link)).kind, visit.cookies.get("code")?.secret], ["declined", "other"]);
});

test("a link without its key has ended, and a decision leads back to the asker", async (t) => {
  const { visit, link } = await openVisit(t);
  assert.equal(
    (await show({ ...visit, questions: { ...visit.questions, findKey: () => undefined } }, link)).kind,
    "ended",
  );

  const returnUrl = "https://lender.example/";
  assert.deepEqual(await submit(visit, { ...link, returnUrl }, "action=decline"), redirect(returnUrl));
});
