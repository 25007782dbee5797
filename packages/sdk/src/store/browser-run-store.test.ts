import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { type IDBPDatabase, openDB } from "idb";
import { browserRunStore } from "./browser-run-store.ts";

test("a second tab reads what the first one saved", async () => {
  const [first, second] = [browserRunStore("shared"), browserRunStore("shared")];
  await first.put("run-b", "old");
  await first.put("run-b", "new");
  await first.put("run-a", "a");
  await first.put("batch-a", "b");
  assert.equal(await second.get("run-b"), "new");
  assert.deepEqual(await second.keys("run-"), ["run-a", "run-b"]);
  await second.delete("run-b");
  assert.equal(await first.get("run-b"), undefined);
  assert.deepEqual(await browserRunStore("another").keys(""), []);
});

test("a lock has one holder at a time, and is free once unlock resolves", async () => {
  const [first, second] = [browserRunStore("locks"), browserRunStore("locks")];
  const unlock = await first.lock("run-a");
  assert.ok(unlock);
  assert.equal(await second.lock("run-a"), undefined);
  const unlockOther = await second.lock("run-b");
  assert.ok(unlockOther);
  await unlockOther();
  await unlock();
  const unlockAgain = await second.lock("run-a");
  assert.ok(unlockAgain);
  await unlockAgain();
});

test("rejects a key that a file store would reject", async () => {
  await assertCode(browserRunStore("keys").put("../Run", "text"), "RUN_KEY_INVALID");
});

test("leaves a newer version's database alone", async () => {
  (await openDB("newer/store", 2)).close();
  await assertCode(browserRunStore("newer").put("run-a", "text"), "STORAGE_UNAVAILABLE");
});

async function openAsReleased(name: string): Promise<IDBPDatabase> {
  return openDB(name, 1, { upgrade: (database) => void database.createObjectStore("records") });
}

test("takes over a release's runs only once its tab is closed, and then shuts it out", async (t) => {
  const released = await openAsReleased("released");
  const store = browserRunStore("released");

  t.mock.timers.enable({ apis: ["setTimeout"] });
  const early = assertCode(store.get("run-a"), "STORAGE_IN_USE");
  t.mock.timers.runAll();
  await early;

  await released.put("records", "paid", "run-a");
  released.close();
  assert.equal(await store.get("run-a"), "paid");
  await assert.rejects(openAsReleased("released"), { name: "VersionError" });
});
