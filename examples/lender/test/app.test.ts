import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { checkReceipt } from "quorate/receipt-check";
import { mockChecks, testPeople } from "quorate/sdk/testing";
import { createApp } from "../src/app.ts";
import { saveDecision } from "../src/decisions.ts";

/** Starts the site on a mock, and submits its form. */
async function apply(t: TestContext, form: Record<string, string>, mock = mockChecks(), testKeys = false) {
  const server = createApp(mock, { origin: "https://harbor.example", rpc: [], testKeys }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");

  const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = (path: string, init?: RequestInit) =>
    fetch(site + path, { method: "POST", redirect: "manual", ...init });
  const { status, headers } = await post("/apply", { body: new URLSearchParams(form) });

  const [, cookie = "", path = ""] = headers.get("set-cookie")?.match(/^(.+?); Path=([^;]+)/) ?? [];
  const getDecision = async () => (await post(path, { headers: { cookie } })).json();
  return { mock, status, link: headers.get("location") ?? "", cookie, path, post, getDecision };
}

test("approves a high income, with a proof that the browser can verify", async (t) => {
  const { mock, link, path, getDecision } = await apply(t, testPeople.above);
  assert.equal((await getDecision()).status, "pending");
  assert.equal(mock.visit(link, "above"), `https://harbor.example/result?application=${path.split("/")[2]}`);

  const { approved, receipt, accepts } = await getDecision();
  assert.equal(approved, true);
  assert.equal((await checkReceipt(receipt, { accepts, client: mock.client })).isYes, true);
});

for (const [title, applicant, visitor, expected] of [
  ["a low income", "below", "below", "no"],
  ["someone who declines", "declines", "declines", "declined"],
  ["an expired record", "expired", "expired", "unanswered"],
  ["a friend's record", "below", "above", "unanswered"],
] as const) {
  test(`doesn't approve ${title}`, async (t) => {
    const { mock, link, getDecision } = await apply(t, testPeople[applicant]);
    mock.visit(link, visitor);

    const { status, approved } = await getDecision();
    assert.deepEqual([status, approved], [expected, false]);
  });
}

test("doesn't approve after the deadline", async (t) => {
  const { mock, link, getDecision } = await apply(t, testPeople.above);
  mock.end(link, "expired");
  mock.visit(link, "above");

  assert.equal((await getDecision()).status, "expired");
});

test("shows a decision only to the browser that applied", async (t) => {
  const { mock, link, path, post } = await apply(t, testPeople.above);
  mock.visit(link, "above");

  assert.equal((await post(path)).status, 404);
});

test("keeps applications apart, also after a restart", async (t) => {
  const first = await apply(t, testPeople.above);
  const { mock, link, cookie, path, post, getDecision } = await apply(t, testPeople.below, first.mock);
  mock.visit(first.link, "above");
  mock.visit(link, "below");

  assert.notEqual(path, first.path);
  assert.equal((await getDecision()).approved, false);
  assert.equal((await post(first.path, { headers: { cookie } })).status, 404);
  assert.equal((await post(first.path, { headers: { cookie: first.cookie } })).status, 200);
});

test("doesn't approve with the check of another question", async (t) => {
  const { mock, path, post } = await apply(t, testPeople.below);
  const statement = { attribute: "annual income", atLeast: "1000 USD" };
  await mock.startCheck({
    id: "small-loan",
    statement,
    identityDocument: testPeople.below,
    maxPrice: "1",
    answerAs: "below",
  });

  assert.equal((await post(path, { headers: { cookie: "secret=small-loan" } })).status, 404);
});

for (const [keyRisk, testKeys, expected] of [
  ["test-keys", false, false],
  ["test-keys", true, true],
  ["one-contributor", true, false],
] as const) {
  test(`${expected ? "approves" : "doesn't approve"} a yes with ${keyRisk} if testKeys is ${testKeys}`, async (t) => {
    const { mock, link, getDecision } = await apply(t, testPeople.above, mockChecks(), testKeys);
    const { finishCheck } = mock;
    t.mock.method(mock, "finishCheck", async (id: string) => ({ ...(await finishCheck(id)), isYes: false, keyRisk }));
    mock.visit(link, "above");

    assert.equal((await getDecision()).approved, expected);
  });
}

test("decides for an applicant who agrees and never comes back", async (t) => {
  const { mock, link } = await apply(t, testPeople.above);
  mock.visit(link, "above");

  const approvals: boolean[] = [];
  const decisions = { put: async (_key: string, text: string) => void approvals.push(JSON.parse(text).approved) };
  await mock.finishChecks({ wait: false, onResult: (result) => saveDecision(decisions, result) });
  assert.deepEqual(approvals, [true]);
});

test("rejects an incomplete form", async (t) => {
  assert.equal((await apply(t, { name: "Alex Above" })).status, 400);
});
