import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Batch, FollowedBlock, RawLog, SnapshotUpdate } from "@quorate/chain/internal";
import { isQuorateError } from "@quorate/core";
import { encodeSubjectState, type SubjectState, subjectStateId } from "@quorate/sdk/internal/queries";
import { testAddress, testHash } from "@quorate/testkit";
import { jobLog } from "../market/testing.ts";
import { damagedRecords, importRecords, planImport, type Records, readRecords } from "./backup.ts";
import { exportBackup, openBackup } from "./backup-file.ts";
import { adoptHistory, followerStore, forgetIndex, historySetting, logsAbove, writeBatch } from "./follower-store.ts";
import type { StoredLog } from "./log.ts";
import { readPayingKeys } from "./paying-keys.ts";
import { activateRecoveryKey } from "./recovery-keys.ts";
import { readSetting, writeSetting } from "./settings.ts";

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

function subject(at: number): SubjectState {
  const of = { chainId: 31_337, market: testAddress(2), provider: testAddress(at), subjectKey: [1n, 2n] as const };
  return { version: 1, stateId: subjectStateId(of), ...of, persons: {}, seen: [], consents: [] };
}

function buildRecords(...states: readonly SubjectState[]): Records {
  return {
    jobs: {},
    runs: {},
    evidence: {},
    purses: {},
    recoveryKeys: {},
    queries: {},
    subjects: Object.fromEntries(states.map((state) => [state.stateId, encodeSubjectState(state)])),
  };
}

test("opens a backup only with its passphrase, and explains failures", async () => {
  const records = buildRecords(subject(1));
  const text = await exportBackup(records, "correct horse battery");
  assert.equal(text.includes(Object.keys(records.subjects)[0] ?? ""), false, "nothing of it is readable");
  const open = (content: string, passphrase = "correct horse battery"): Promise<Records> =>
    openBackup(new Blob([content]), passphrase);
  assert.deepEqual(await open(text), records);
  const is = (code: string) => (error: unknown) => isQuorateError(error, code);
  await assert.rejects(open(text, "correct horse batterx"), is("BACKUP_PASSPHRASE_WRONG"));
  await assert.rejects(open("{}"), is("BACKUP_UNREADABLE"));
  await assert.rejects(open(text.replace('"version":1', '"version":2'), "x"), is("BACKUP_UNREADABLE"));
  await assert.rejects(exportBackup(records, "short"), is("PASSPHRASE_TOO_SHORT"));
});

test("an import adds what is new, and says what differs instead of replacing it", async () => {
  const [a, b] = [subject(1), subject(2)];
  const changed = {
    ...a,
    seen: [{ dataset: testHash(1), topic: 1n, values: [1n], validFrom: 1, validUntil: 2, budget: 1 }],
  };
  await importRecords(planImport(buildRecords(a), await readRecords()).add);
  const backup = buildRecords(changed, b);
  const broken: Records = { ...backup, jobs: { [testHash(9)]: "{}" } };
  const plan = planImport(broken, await readRecords());
  assert.deepEqual(
    [plan.add, plan.same, plan.differs, plan.damaged].map((entries) => entries.map(({ key }) => key)),
    [[b.stateId], [], [a.stateId], [testHash(9)]],
  );
  await importRecords(plan.add);
  assert.deepEqual((await readRecords()).subjects, buildRecords(a, b).subjects, "the one that differs stays as it was");
  assert.deepEqual(damagedRecords(broken).jobs, [testHash(9)]);
});

test("a backup carries every recovery key, and never displaces the one in use", async () => {
  const slot = "recovery-key/test";
  for (const key of ["A", "B", "B"]) await activateRecoveryKey(slot, key);
  const backup = await readRecords();

  await writeSetting(slot, undefined);
  await importRecords(planImport(backup, await readRecords()).add);
  assert.deepEqual(await readSetting(slot), { version: 1, key: "B", others: ["A"] });

  await writeSetting(slot, { version: 1, key: "C" });
  await importRecords(planImport(backup, await readRecords()).add);
  assert.deepEqual(await readSetting(slot), { version: 1, key: "C", others: ["B", "A"] });
});

test("a backup carries the account of a batch that a release started", async () => {
  const [owner, purse] = [testAddress(1), testHash(7)];
  await writeSetting(`tasks/${KEY}`, [{ owner, purse }, { owner }]);
  const backup = await readRecords();

  await writeSetting(`tasks/${KEY}`, undefined);
  await importRecords(planImport(backup, await readRecords()).add);
  assert.deepEqual(await readPayingKeys(owner), [purse]);
});

test("a backup carries evidence, and can't pass anything else off as that", async () => {
  const proofs = { opened: ["0xc0"], settled: ["0xc0"] };
  const text = JSON.stringify({ version: 1, blocks: { opened: 1, settled: 2 }, evidence: proofs });
  const evidence = { [`evidence-${testHash(1)}`]: text };
  const backup = { ...buildRecords(), evidence: { ...evidence, "job-a": text, [`evidence-${testHash(2)}`]: "{}" } };

  const { add, damaged } = planImport(backup, await readRecords());
  await importRecords(add);
  assert.deepEqual([(await readRecords()).evidence, damaged.length], [evidence, 2]);
});

test("a backup carries runs, and never takes one back to before its second panel", async () => {
  const end = { outcome: "inconclusive", cost: "5", panel: [], dishonest: [], unable: [] };
  const withRun = (...attempts: readonly object[]): Records => {
    const terms = { secondPanel: true, maxTotal: "100", via: "relays", public: false, preferred: [], candidates: [] };
    const run = { version: 1, key: "job-a", fingerprint: "", createdAt: 1, ...terms, attempts };
    return { ...buildRecords(), runs: { "job-a": JSON.stringify(run) } };
  };
  const older = withRun({ jobId: testHash(1), end });
  const newer = withRun({ jobId: testHash(1), end }, { jobId: testHash(2) });
  await importRecords(planImport(older, await readRecords()).add);
  await importRecords(planImport(newer, await readRecords()).differs);
  assert.deepEqual((await readRecords()).runs, newer.runs);
  const { add, differs } = planImport(older, await readRecords());
  assert.deepEqual([add, differs], [[], []]);
  assert.equal(planImport({ ...older, runs: { "job-b": older.runs["job-a"] ?? "" } }, newer).damaged.length, 1);
});
