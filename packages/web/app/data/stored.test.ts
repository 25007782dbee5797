import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Batch, FollowedBlock, RawLog, SnapshotUpdate } from "@quorate/chain/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { jobLog } from "../market/testing.ts";
import { adoptHistory, followerStore, forgetIndex, historySetting, logsAbove, writeBatch } from "./follower-store.ts";
import type { StoredLog } from "./log.ts";
import { readSetting } from "./settings.ts";

const KEY = "31337-test";

function buildBlock(number: number): FollowedBlock {
  const account = testAddress(number);
  const log = jobLog("Deposited", { account, token: testAddress(1), payer: account, amount: 1n }, number);
  const { timestamp, ...raw } = log;
  return { number, hash: testHash(number), parentHash: testHash(number - 1), timestamp, logs: [raw] };
}

function buildBatch(numbers: readonly number[], rollbackTo?: number): Batch {
  const head = { number: numbers.at(-1) ?? 0, hash: testHash(numbers.at(-1) ?? 0), timestamp: 1 };
  const rollback =
    rollbackTo === undefined ? {} : { rollback: { toBlock: rollbackTo, toHash: testHash(rollbackTo), removed: 1 } };
  return { ...rollback, blocks: numbers.map(buildBlock), head, finalTo: 0, final: false, caughtUp: true };
}

function buildUpdate(numbers: readonly number[], truncateAbove?: number): SnapshotUpdate {
  return {
    ...(truncateAbove === undefined
      ? { identity: { chainId: 31_337, genesisHash: testHash(0xee), fromBlock: 0 } }
      : { truncateAbove }),
    append: numbers.map((number) => ({
      number,
      hash: testHash(number),
      parentHash: testHash(number - 1),
      timestamp: 1,
    })),
    pruneBelow: 0,
  };
}

test("logs and cursor move together, roll back together, and not at all when the batch fails", async () => {
  const store = followerStore(KEY);
  await store.commit(buildUpdate([1, 2, 3]), (tx) => writeBatch(KEY, buildBatch([1, 2, 3]), tx));
  assert.deepEqual(
    (await store.load())?.tail.map(({ number }) => number),
    [1, 2, 3],
  );
  assert.deepEqual(
    (await logsAbove(KEY, 1)).map(({ blockNumber }) => blockNumber),
    [2, 3],
  );

  const failing = store.commit(buildUpdate([4], 3), async (tx) => {
    await writeBatch(KEY, buildBatch([4]), tx);
    throw new RangeError("the handler fails");
  });
  await assert.rejects(failing, RangeError);
  assert.deepEqual(
    (await logsAbove(KEY, -1)).map(({ blockNumber }) => blockNumber),
    [1, 2, 3],
  );
  assert.equal((await store.load())?.tail.at(-1)?.number, 3);

  await store.commit(buildUpdate([3, 4], 2), (tx) => writeBatch(KEY, buildBatch([3, 4], 2), tx));
  assert.deepEqual(
    (await logsAbove(KEY, -1)).map(({ blockNumber }) => blockNumber),
    [1, 2, 3, 4],
  );

  await forgetIndex(KEY);
  assert.equal(await store.load(), undefined);
  assert.deepEqual(await logsAbove(KEY, -1), []);
});

test("stores and clears an index's history atomically with its cursor and origin", async () => {
  const store = followerStore(KEY);
  const [header] = buildUpdate([7]).append;
  assert.ok(header);
  const snapshot = { chainId: 31_337, genesisHash: testHash(0xee), fromBlock: 0, tail: [header] };
  const logs = [5, 6].map((block) => ({ ...(buildBlock(block).logs[0] as RawLog), timestamp: block }));
  const origin = { host: "index.example", through: 7, places: 32 };
  const unreadable = { ...logs[0], timestamp: Symbol("what no database takes") } as unknown as StoredLog;
  await assert.rejects(adoptHistory(KEY, { snapshot, origin, logs: [...logs, unreadable] }));
  assert.deepEqual([await store.load(), await logsAbove(KEY, -1)], [undefined, []]);
  assert.equal(await readSetting(historySetting(KEY)), undefined);

  await adoptHistory(KEY, { snapshot, logs, origin });
  assert.deepEqual([await store.load(), await logsAbove(KEY, -1)], [snapshot, logs]);
  assert.deepEqual(await readSetting(historySetting(KEY)), origin);
  await store.commit({ append: buildUpdate([8]).append, pruneBelow: 0 }, (tx) => writeBatch(KEY, buildBatch([8]), tx));
  assert.deepEqual(
    (await logsAbove(KEY, 5)).map(({ blockNumber }) => blockNumber),
    [6, 8],
  );

  await forgetIndex(KEY);
  assert.deepEqual([await store.load(), await logsAbove(KEY, -1)], [undefined, []]);
  assert.equal(await readSetting(historySetting(KEY)), undefined);
});
