import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as tick } from "node:timers/promises";
import { Batcher } from "./batcher.ts";

test("waits for pending items, but not for one that is stuck or fails", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const groups: string[] = [];
  const batcher = new Batcher<string>(async (items) => void groups.push(items.join("")), 1_000);
  const [stuck, failing] = [Promise.withResolvers<string>(), Promise.withResolvers<string>()];
  const early = ["a", "b"].map((item) => batcher.add(async () => item));
  const late = batcher.add(() => stuck.promise);
  const failed = assert.rejects(
    batcher.add(() => failing.promise),
    /no offers/,
  );
  await tick();
  t.mock.timers.tick(999);
  assert.deepEqual(groups, []);
  t.mock.timers.tick(1);
  assert.deepEqual(await Promise.all(early), ["a", "b"]);

  stuck.resolve("c");
  await tick();
  failing.reject(new Error("no offers"));
  await Promise.all([late, failed]);
  assert.deepEqual(groups, ["ab", "c"]);
});

test("a group's failure reaches all of its items, but not the next group", async () => {
  const batcher = new Batcher<number>(async (items) => assert.equal(items.length, 1, "too many"), 1_000);
  await Promise.all(
    [1, 2].map((item) =>
      assert.rejects(
        batcher.add(async () => item),
        /too many/,
      ),
    ),
  );
  assert.equal(await batcher.add(async () => 3), 3);
});
