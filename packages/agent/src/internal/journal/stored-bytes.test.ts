import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { memoryDb } from "../../testing/ports.ts";
import { createAgentStore } from "./store.ts";
import { readStoredBytes } from "./stored-bytes.ts";

const [first, second] = [testHash(1), testHash(2)];
const requester = testAddress(0xab).toLowerCase();

/** A store with offers for two jobs of one requester, and 100 bytes of result for the first. */
function setUp() {
  const db = memoryDb();
  const store = createAgentStore(db);
  const insert = db.prepare("INSERT INTO journal (job_id, step, body) VALUES (?, 'offer-fixed', ?)");
  for (const jobId of [first, second]) insert.run(jobId, JSON.stringify({ request: { requester } }));

  store.saveResult(first, new Uint8Array(100));
  return { db, store, getBytes: () => store.getStoredBytes().get(requester) };
}

test("follows results as they're saved, replaced, encrypted and deleted", () => {
  const { store, getBytes } = setUp();
  assert.equal(getBytes(), 100n);

  store.saveResult(second, new Uint8Array(50));
  store.saveResult(second, new Uint8Array(20));
  assert.equal(getBytes(), 120n);

  store.saveSealedResult(first, new Uint8Array(130));
  assert.equal(getBytes(), 150n);

  for (const jobId of [first, second]) store.deleteResult(jobId);
  assert.equal(store.getStoredBytes().size, 0);
});

test("scans the results only once", () => {
  const { db, store, getBytes } = setUp();
  getBytes();

  db.exec("DELETE FROM result");
  store.saveResult(second, new Uint8Array(1));
  assert.equal(getBytes(), 101n);
});

test("doesn't count a result whose transaction was rolled back", () => {
  const { store, getBytes } = setUp();
  const saveAndFail = () => {
    store.saveResult(second, new Uint8Array(50));
    assert.equal(getBytes(), 150n);
    throw new Error("The disk is full.");
  };

  // The first scan falls inside the first transaction, and before the second.
  for (let round = 0; round < 2; round++) {
    assert.throws(() => store.transaction(saveAndFail), /disk is full/);
    assert.equal(getBytes(), 100n);
  }
});

test("reads a journal from before results were stored encrypted", () => {
  const { db } = setUp();
  db.exec("DROP TABLE sealed_result");
  assert.deepEqual(readStoredBytes(db), new Map([[requester, 100n]]));
});
