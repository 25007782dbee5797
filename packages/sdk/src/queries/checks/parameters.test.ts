import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { mockChecks } from "../../client/mock/checks.ts";
import { testPeople } from "./test-people.ts";
import type { StartCheckParameters } from "./types.ts";

const valid = {
  statement: { attribute: "annual income", atLeast: 100_000 },
  identityDocument: testPeople.above,
  maxPrice: "1",
};

for (const [title, change, code] of [
  ["no person", { identityDocument: undefined }, "INVALID_OPTIONS"],
  ["half an ID", { identityDocument: { name: "Alex Above" } }, "PAPERS_INVALID"],
  ["a future birth date", { identityDocument: { ...testPeople.above, birthDate: "2990-01-01" } }, "PAPERS_INVALID"],
  ["no price limit", { maxPrice: undefined }, "INVALID_OPTIONS"],
  ["a price that isn't a number", { maxPrice: "abc" }, "QUERY_PARAMETERS_INVALID"],
  ["a misplaced date", { asOf: "2020-01-01" }, "INVALID_OPTIONS"],
  ["a script as the return URL", { returnUrl: "javascript:void 0" }, "RETURN_ADDRESS_INVALID"],
  ["another domain's return URL", { askerName: "a.example", returnUrl: "https://b.example" }, "RETURN_ADDRESS_INVALID"],
] as const) {
  test(`refuses a check with ${title}`, async () => {
    await assertCode(mockChecks().startCheck({ ...valid, ...change } as unknown as StartCheckParameters), code);
  });
}

test("an ID stands for one question about one person", async () => {
  const { startCheck } = mockChecks();
  const named = { ...valid, id: "7" };
  const first = await startCheck(named);

  assert.deepEqual(await startCheck({ ...named, statement: { atLeast: 100_000n, attribute: "annual income" } }), first);
  await assertCode(startCheck({ ...named, statement: { ...valid.statement, atLeast: 1 } }), "CHECK_CHANGED");
  await assertCode(startCheck({ ...named, identityDocument: testPeople.below }), "CHECK_CHANGED");
  await assertCode(startCheck({ ...named, maxPrice: 1n }), "CHECK_CHANGED");
});

test("a consent expires unless the check is finished before the deadline", async (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() });
  const { startCheck, finishCheck } = mockChecks();
  const agreed = { ...valid, expiresInS: 60, answerAs: "above" } as const;
  const [early, late] = [await startCheck(agreed), await startCheck(agreed)];
  await finishCheck(early.id);

  t.mock.timers.tick(60_000);
  assert.equal((await finishCheck(early.id)).status, "yes");
  assert.equal((await finishCheck(late.id)).status, "expired");
});
