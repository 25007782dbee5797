import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { store } from "./db.ts";
import { readSetting, writeSetting } from "./settings.ts";
import { listSettings } from "./values.ts";

test("a setting comes back as it was written, and shows neither its name nor its value", async () => {
  const value = {
    files: new Map([["a.csv", Uint8Array.of(0, 255)]]),
    rows: [["bigint", "1"], { ["__proto__"]: "private" }, undefined, null, Number.NaN],
    cost: 2n ** 70n,
    seen: new Set(["\ud800"]),
    token: undefined,
  };
  await writeSetting("hidden/private", value);
  assert.deepEqual(await listSettings("hidden"), { "hidden/private": value });

  const [key = ""] = await store.keys("settings/hidden-");
  assert.doesNotMatch(key + (await store.get(key)), /private/);
});

test("the last write wins, even if an earlier one takes longer to encrypt", async () => {
  void writeSetting("order", new Uint8Array(2 ** 20));
  await writeSetting("order", "last");
  assert.equal(await readSetting("order"), "last");
});

test("a setting that can't be decrypted isn't taken for a missing one", async () => {
  await Promise.all([writeSetting("damaged/a", 1), writeSetting("damaged/b", 2)]);
  const [first = "", second = ""] = await store.keys("settings/damaged-");
  const [one = "", other = ""] = await Promise.all([store.get(first), store.get(second)]);
  await Promise.all([store.put(first, other), store.put(second, one)]);

  await assertCode(readSetting("damaged/a"), "KEY_STORE_PASSPHRASE_WRONG");
  assert.equal(await store.get(first), other);
});
