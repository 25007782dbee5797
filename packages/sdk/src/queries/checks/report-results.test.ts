import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { mockChecks } from "../../client/mock/checks.ts";
import { testPeople } from "./test-people.ts";

const question = {
  statement: { attribute: "annual income", atLeast: 100_000 },
  identityDocument: testPeople.above,
  maxPrice: "1",
  answerAs: "declines",
} as const;

test("reports a result again until its handler succeeds, and later checks beside a slow one", async () => {
  const { startCheck, finishChecks } = mockChecks();
  const [stop, slow] = [new AbortController(), Promise.withResolvers<void>()];
  const seen: string[] = [];
  await startCheck({ ...question, id: "slow" });

  const running = finishChecks({
    signal: stop.signal,
    onError: (_, id) => seen.push(`${id} failed`),
    async onResult({ id }) {
      seen.push(id);
      if (id === "slow") return startCheck({ ...question, id: "later" }).then(() => slow.promise);
      assert.ok(seen.includes("later failed"));
      stop.abort();
      slow.resolve();
    },
  });
  await assert.rejects(running, { name: "AbortError" });

  await finishChecks({ wait: false, onResult: ({ id }) => seen.push(id) });
  assert.deepEqual(seen, ["slow", "later", "later failed", "later"]);
});

test("refuses to finish checks without a handler, or to cancel one without its ID", async () => {
  const { finishChecks, cancelCheck } = mockChecks();
  await assertCode(finishChecks(undefined as never), "INVALID_OPTIONS");
  await assertCode(cancelCheck({ id: "7" } as never), "INVALID_OPTIONS");
});
