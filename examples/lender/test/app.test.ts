import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { checkReceipt } from "quorate/receipt-check";
import type { CheckResult } from "quorate/sdk/node";
import { mockChecks, testPeople } from "quorate/sdk/testing";
import { guardSleep } from "../public/sleep.js";
import { createApp } from "../src/app.ts";
import { saveDecision } from "../src/decisions.ts";
import { fetchIdentifier } from "../src/form.ts";
import { claimDecision, endSession, findSession, type SessionStore, startSession } from "../src/sessions.ts";

/** A site's state, which outlasts a restart. */
function createState() {
  const values = new Map<string, string>();
  const locked = new Set<string>();
  const store: SessionStore = {
    get: async (key) => values.get(key),
    put: async (key, value) => void values.set(key, value),
    delete: async (key) => void values.delete(key),
    async lock(key) {
      if (locked.has(key)) return undefined;
      locked.add(key);
      return async () => void locked.delete(key);
    },
  };
  return { mock: mockChecks(), store, values };
}

/** Starts the site on a mock, and submits its form. */
async function apply(t: TestContext, form: Record<string, string>, state = createState(), testKeys = false) {
  const { mock, store } = state;
  const app = createApp(mock, { origin: "https://harbor.example", store, rpc: [], testKeys });
  const server = app.listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");

  const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = (path: string, cookie = "", fields: Record<string, string> = { viewer: "first page" }) =>
    fetch(site + path, { method: "POST", redirect: "manual", headers: { cookie }, body: new URLSearchParams(fields) });
  const response = await post("/apply", "", form);
  const { url: link, errors } = await response.json();

  const [cookie = "", application] = response.headers.get("set-cookie")?.match(/^application=([^.]+)[^;]+/) ?? [];
  const path = `/decision/${application}`;
  const getDecision = async () => (await post(path, cookie)).json();
  return { ...state, link, errors, cookie, path, post, getDecision };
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

test("shows a decision only to the page that first got it, and any other page ends the session", async (t) => {
  for (const other of [{ viewer: "next page" }, {}] as Record<string, string>[]) {
    const { mock, link, cookie, path, post } = await apply(t, testPeople.above);
    assert.equal((await post(path, cookie, other)).status, 200, "any page may learn that it's pending");
    mock.visit(link, "above");

    const shown = await post(path, cookie);
    assert.deepEqual([shown.status, shown.headers.get("cache-control")], [200, "no-store"]);
    assert.equal((await post(path, cookie, other)).status, 404);
    assert.equal((await post(path, cookie)).status, 404);
  }
});

test("names the applicant with the decision, and not before", async (t) => {
  const { mock, link, getDecision } = await apply(t, testPeople.above);
  assert.doesNotMatch(JSON.stringify(await getDecision()), /Alex/);
  mock.visit(link, "above");

  assert.equal((await getDecision()).name, "Alex Above");
});

test("of two pages that ask at once, one gets the decision", async () => {
  const { store } = createState();
  await startSession(store, { id: "check", deadline: Date.now() / 1_000 });

  const claims = await Promise.all(["one page", "another"].map((viewer) => claimDecision(store, "check", viewer)));
  assert.deepEqual(claims.toSorted(), [false, true]);
});

test("a page that asks during a sign-out doesn't bring the session back", async () => {
  const { store } = createState();
  await startSession(store, { id: "check", deadline: Date.now() / 1_000 });

  await Promise.all([claimDecision(store, "check", "page"), endSession(store, "check")]);
  assert.equal(await findSession(store, "check"), undefined);
});

test("a page may wait for long, but ends after sleeping for over two minutes", (t) => {
  t.mock.timers.enable({ apis: ["Date", "setInterval"] });
  const end = t.mock.fn();
  const check = guardSleep(end);

  for (let second = 0; second < 600; second += 1) t.mock.timers.tick(1_000);
  t.mock.timers.setTime(Date.now() + 120_000);
  check();
  assert.equal(end.mock.callCount(), 0);

  t.mock.timers.setTime(Date.now() + 121_000);
  check();
  assert.equal(end.mock.callCount(), 1);
});

test("a page from the history isn't the first to get a decision", async (t) => {
  const { mock, link, cookie, path, post } = await apply(t, testPeople.above);
  mock.visit(link, "above");

  assert.equal((await post(path, cookie, {})).status, 404);
});

test("a pending application waits, and a shown decision lasts for two idle minutes", async (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() });
  const { mock, link, cookie, path, post, getDecision } = await apply(t, testPeople.above);
  assert.equal((await getDecision()).status, "pending");
  mock.visit(link, "above");

  for (const [idleMs, status] of [
    [3_600_000, 200],
    [119_000, 200],
    [119_000, 200],
    [120_000, 404],
  ] as const) {
    t.mock.timers.tick(idleMs);
    assert.equal((await post(path, cookie)).status, status);
  }
});

for (const route of ["/sign-out", "/apply"]) {
  test(`${route} ends the last application`, async (t) => {
    const { cookie, path, post } = await apply(t, testPeople.above);
    await post(route, cookie, testPeople.below);

    assert.equal((await post(path, cookie)).status, 404);
  });
}

test("keeps applications apart, also after a restart", async (t) => {
  const first = await apply(t, testPeople.above);
  const { mock, link, cookie, path, post, getDecision } = await apply(t, testPeople.below, first);
  mock.visit(first.link, "above");
  mock.visit(link, "below");

  assert.notEqual(path, first.path);
  assert.equal((await getDecision()).approved, false);
  assert.equal((await post(first.path, cookie)).status, 404);
  assert.equal((await post(first.path, first.cookie)).status, 200);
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

  assert.equal((await post(path, "application=small-loan.small-loan")).status, 404);
});

for (const [keyRisk, testKeys, expected] of [
  ["test-keys", false, false],
  ["test-keys", true, true],
  ["one-contributor", true, false],
] as const) {
  test(`${expected ? "approves" : "doesn't approve"} a yes with ${keyRisk} if testKeys is ${testKeys}`, async (t) => {
    const { mock, link, getDecision } = await apply(t, testPeople.above, createState(), testKeys);
    const { finishCheck } = mock;
    t.mock.method(mock, "finishCheck", async (id: string) => ({ ...(await finishCheck(id)), isYes: false, keyRisk }));
    mock.visit(link, "above");

    assert.equal((await getDecision()).approved, expected);
  });
}

for (const leaves of ["never comes back", "signs out"]) {
  test(`saves the name and decision of an applicant who agrees and ${leaves}`, async (t) => {
    const { mock, store, values, link, cookie, post } = await apply(t, testPeople.above);
    mock.visit(link, "above");
    if (leaves === "signs out") await post("/sign-out", cookie);

    const saveTwice = (result: CheckResult) => saveDecision(store, result).then(() => saveDecision(store, result));
    await mock.finishChecks({ wait: false, onResult: saveTwice });

    const decisions = [...values].filter(([key]) => key.startsWith("decision-")).map(([, text]) => JSON.parse(text));
    assert.deepEqual(
      decisions.map(({ name, approved }) => [name, approved]),
      [["Alex Above", true]],
    );
    assert.doesNotMatch([...values.values()].join(), /1990-01-01|TEST1001/);
  });
}

for (const [field, value, message] of [
  ["name", " ", /your name/],
  ["documentNumber", "", /this number/],
  ["birthDate", "", /your birth date/],
  ["birthDate", "1990-02-30", /your birth date/],
  ["birthDate", "2999-01-01", /future/],
  ["birthDate", "0090-01-01", /120 years/],
] as const) {
  test(`rejects the ${field} "${value}" at its field`, async (t) => {
    const { mock, errors } = await apply(t, { ...testPeople.above, [field]: value });

    assert.deepEqual([Object.keys(errors), await mock.listChecks()], [[field], []]);
    assert.match(errors[field], message);
  });
}

test("asks the data provider which number it needs", async (t) => {
  const provider = createServer(({ url }, response) => {
    response.end(JSON.stringify(url === "/v1/info" && { identifier: "passport number" }));
  }).listen(0, "127.0.0.1");
  t.after(() => provider.close());
  await once(provider, "listening");

  assert.equal(
    await fetchIdentifier(`http://127.0.0.1:${(provider.address() as AddressInfo).port}/`),
    "passport number",
  );
});
