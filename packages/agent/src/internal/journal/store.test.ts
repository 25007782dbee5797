import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { openDatabase, type StateDatabase } from "@quorate/service/internal";
import { testHash } from "@quorate/testkit";
import type { JournalEntry } from "./journal-entry.ts";
import { type AgentStore, createAgentStore } from "./store.ts";

const job = testHash(1);
const seed = randomBytes(32);
const result = Buffer.from("a private result of this job");

function fresh(t: TestContext): {
  readonly db: StateDatabase;
  readonly store: AgentStore;
  readonly path: string;
  /** Whether seed or result can be read from any file beside the database. */
  readonly isLeft: () => boolean;
} {
  const folder = mkdtempSync(join(tmpdir(), "quorate-store-"));
  const path = join(folder, "agent.db");
  const db = openDatabase(path);
  t.after(() => {
    db.close();
    rmSync(folder, { recursive: true });
  });
  const isLeft = (): boolean =>
    // The lock of an open database has no content, and reading it would release it.
    readdirSync(folder)
      .filter((name) => !name.endsWith(".lock"))
      .map((name) => readFileSync(join(folder, name)))
      .some((bytes) => bytes.includes(seed) || bytes.includes(result));
  return { db, store: createAgentStore(db), path, isLeft };
}

const entry = (id: number): JournalEntry => ({ kind: "offer-published", jobId: testHash(id), at: 1 });

test("leaves no trace of a deleted seed or result in any file", (t) => {
  const { store, isLeft } = fresh(t);
  store.saveSeed(job, seed);
  store.saveResult(job, result);
  assert.equal(isLeft(), true);
  store.transaction(() => {
    store.append([entry(1)]);
    store.deleteSeed(job);
    store.deleteResult(job);
  });
  assert.equal(isLeft(), false);
  assert.equal(store.getSeed(job), undefined);
  assert.equal(store.getEntries(job).length, 1);
});

test("keeps them in the WAL while a reader is active, and erases them with the next entry", (t) => {
  const { store, path, isLeft } = fresh(t);
  store.saveSeed(job, seed);
  const reader = openDatabase(path, { readOnly: true });
  reader.exec("BEGIN");
  reader.prepare("SELECT count(*) FROM journal").get();
  store.deleteSeed(job);
  assert.equal(isLeft(), true);
  reader.exec("COMMIT");
  reader.close();
  store.append([entry(2)]);
  assert.equal(isLeft(), false);
});
