import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Store } from "@quorate/core/internal";
import { openDirectoryStore } from "./directory-store.ts";

test("a saved directory moves into a store, whose later versions win", async (t) => {
  const home = await mkdtemp(join(tmpdir(), "quorate-directories-"));
  t.after(() => rm(home, { recursive: true }));
  const values = new Map<string, string>();
  const store: Store = {
    get: async (key) => values.get(key),
    put: async (key, value) => void values.set(key, value),
    lock: async () => async () => {},
    delete: assert.fail,
    keys: assert.fail,
  };
  const [first, second] = [openDirectoryStore({ home, store }), openDirectoryStore({ home: join(home, "new"), store })];

  await openDirectoryStore({ home }).put("market", "old");
  assert.deepEqual([await first.get("market"), await second.get("market")], ["old", "old"]);
  await second.put("market", "new");
  assert.equal(await first.get("market"), "new");
});
