import assert from "node:assert/strict";
import { test } from "node:test";
import { NOBODY } from "@quorate/proofs/internal";
import { openVisit } from "../../testing/consent-visit.ts";
import type { Link } from "./links.ts";
import type { Login, LoginChecks } from "./login.ts";
import { type Review, reviewLink } from "./review.ts";
import { findSignIn, redeemCode } from "./sign-in.ts";
import { finishLogin, showLink, submitForm } from "./steps.ts";
import type { Visit } from "./visit.ts";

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
  for (const [change, id] of [[{}, subject.id], [{ secret: "other" }], [{ login: undefined }]] as const) {
    signIn(change);
    assert.equal(findSignIn(visit, link)?.subject?.id, id);
  }
});

test("a code's owner needs ID details, and a concurrent request can use the code up", async (t) => {
  const { site, visit, link, subject } = await openVisit(t);
  const redeem = (code: string, context = visit) => redeemCode(context, link, new URLSearchParams({ code }));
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
      [await submit(withLogin, link, `action=${action}`), visit.sessions.find()],
      [redirect(action), undefined],
    );
  }

  assert.deepEqual(await finishLogin(visit, query), { kind: "lost" });
  assert.deepEqual(await finishLogin(withLogin, query), redirect(`./${link.secret}?failed`));
  assert.deepEqual(await finishLogin(withLogin, query), { kind: "lost" });
  for (const form of ["action=login", "action=dance"])
    assert.deepEqual(await submit(visit, link, form), redirect(`./${link.secret}`));
  assert.equal((await show(withLogin, link, "code")).kind, "code");
  assert.partialDeepStrictEqual(await show(withLogin, link), { kind: "start", notice: undefined });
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
  assert.partialDeepStrictEqual(await show({ ...visit, login }, link, "agreed"), {
    kind: "start",
    notice: "recordChanged",
  });
});

test("a double tap signs out too, and another site's link to the callback doesn't prevent that", async (t) => {
  const { visit, link, subject, signIn } = await openVisit(t);
  const { token } = (await reviewLink(visit, link, subject)) as Review;
  visit.cookies.set("issuer", { secret: link.secret, logoutUrl: "logout" });
  await finishLogin({ ...visit, login }, new URLSearchParams());
  signIn();
  const before = visit.sessions.find() ?? assert.fail();

  for (const tap of ["first", "second"]) {
    visit.cookies.set("session", before);
    assert.deepEqual(await submit(visit, link, `action=agree&token=${token}`), redirect("logout"), tap);
    assert.deepEqual([visit.sessions.find()?.login, (await show(visit, link)).kind], [undefined, "sending"], tap);
  }
});

test("a callback counts as a logout only without a code or an error", async (t) => {
  const { visit } = await openVisit(t);
  visit.cookies.set("issuer", { secret: "link", logoutUrl: "logout" });
  visit.cookies.set("logout", { secret: "link", search: "?agreed" });
  const call = async (search: string) => [
    await finishLogin(visit, new URLSearchParams(search)),
    visit.cookies.get("issuer") !== undefined,
  ];

  for (const search of ["code=1", "error=denied"]) assert.deepEqual(await call(search), [{ kind: "lost" }, true]);
  assert.deepEqual(await call(""), [redirect("./link?agreed"), false]);
});

test("a link without its key has ended, and a decision ends the session as it leads back to the asker", async (t) => {
  const { site, visit, link, signIn } = await openVisit(t);
  assert.equal(
    (await show({ ...visit, questions: { ...visit.questions, findKey: () => undefined } }, link)).kind,
    "ended",
  );

  const returnUrl = "https://lender.example/";
  const withReturn = { ...link, returnUrl };
  signIn();
  for (const url of [returnUrl, returnUrl, `./${link.secret}`]) {
    assert.deepEqual(await submit(visit, withReturn, "action=decline"), redirect(url), "only a double tap repeats it");
    assert.equal(visit.sessions.find(), undefined);
    site.world.clock.advance(5_000);
  }
});
