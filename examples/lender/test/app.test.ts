import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { checkReceipt } from "quorate/receipt-check";
import { mockChecks, testPeople } from "quorate/sdk/testing";
import { createApp } from "../src/app.ts";

/** Starts the site on a mock, and submits its form. */
async function apply(t: TestContext, form: Record<string, string>) {
  const mock = mockChecks();
  const server = createApp(mock, { origin: "https://harbor.example", rpc: [] }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");

  const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = (path: string, init?: RequestInit) =>
    fetch(site + path, { method: "POST", redirect: "manual", ...init });
  const { status, headers } = await post("/apply", { body: new URLSearchParams(form) });

  const cookie = headers.get("set-cookie")?.split(";")[0] ?? "";
  const getDecision = async () => (await post("/decision", { headers: { cookie } })).json();
  return { mock, status, link: headers.get("location") ?? "", post, getDecision };
}

test("approves a high income, with a proof that the browser can verify", async (t) => {
  const { mock, link, getDecision } = await apply(t, testPeople.above);
  assert.equal((await getDecision()).status, "pending");
  assert.equal(mock.visit(link, "above"), "https://harbor.example/result");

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
  const { mock, link, post } = await apply(t, testPeople.above);
  mock.visit(link, "above");

  assert.equal((await post("/decision")).status, 404);
});

test("rejects an incomplete form", async (t) => {
  assert.equal((await apply(t, { name: "Alex Above" })).status, 400);
});
