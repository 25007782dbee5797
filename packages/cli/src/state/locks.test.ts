import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { lockFolder, withStateLock } from "./locks.ts";

const home = mkdtempSync(join(tmpdir(), "quorate-exclusive-"));
after(() => rmSync(home, { recursive: true, force: true }));
const never = new AbortController().signal;

test("two commands never overlap: the second reports that it's waiting, and both finish", async () => {
  let inside = 0;
  let max = 0;
  let waits = 0;
  const work = (): Promise<number> =>
    withStateLock(home, { signal: never, onWait: () => waits++ }, async () => {
      inside += 1;
      max = Math.max(max, inside);
      await new Promise((resolve) => setTimeout(resolve, 20));
      inside -= 1;
      return max;
    });
  assert.deepEqual(await Promise.all([work(), work(), work()]), [1, 1, 1]);
  assert.ok(waits >= 1);
});

test("an error releases the lock", async () => {
  const options = { signal: never, onWait: () => assert.fail("nobody holds it") };
  await assert.rejects(
    withStateLock(home, options, () => Promise.reject(new Error("broke"))),
    /broke/,
  );
  assert.equal(await withStateLock(home, options, async () => 7), 7);
});

test("a wait ends with STATE_BUSY after the timeout, or when aborted", async () => {
  await withStateLock(home, { signal: never, onWait: () => {} }, async () => {
    await assertCode(
      withStateLock(home, { signal: never, onWait: () => {}, timeoutMs: 0 }, async () => assert.fail("runs beside")),
      "STATE_BUSY",
    );
    const controller = new AbortController();
    const stopped = withStateLock(
      home,
      { signal: controller.signal, onWait: () => controller.abort(new Error("stopped")) },
      async () => assert.fail("runs beside"),
    );
    await assert.rejects(stopped, /stopped/);
  });
});

test("runs nothing if the lock can't be created", async () => {
  const other = mkdtempSync(join(home, "other-"));
  mkdirSync(join(other, "commands.lock"));
  const options = { signal: never, onWait: () => assert.fail("nobody holds it") };
  await assertCode(
    withStateLock(other, options, async () => assert.fail("runs without a lock")),
    "FILE_UNUSABLE",
  );
});

test("a results folder allows one run at a time, without blocking other folders", async () => {
  const lock = lockFolder(home, "maps", "/results/a");
  await assertCode(async () => lockFolder(home, "maps", "/results/a"), "ALREADY_RUNNING");
  lockFolder(home, "maps", "/results/b").close();
  lock.close();
  lockFolder(home, "maps", "/results/a").close();
});
