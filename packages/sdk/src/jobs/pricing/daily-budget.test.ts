import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, systemClock } from "@quorate/core/internal";
import { buildRequest, buildSignedOffer, testAddress, testHash } from "@quorate/testkit";
import type { Hex } from "viem";
import { memoryRunStore } from "../../store/run-store.ts";
import type { JobClient } from "../client.ts";
import { tryPaymentLock } from "../opener.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import { reserveDailyBudget } from "./daily-budget.ts";
import { recordJobEnd } from "./daily-ledger.ts";

const SPENT = { code: "DAILY_BUDGET_SPENT" };
const DOMAIN = { chainId: 31337, market: testAddress(0x3a) };
const REQUEST = buildRequest({ expiry: 1_000, carrierFee: 0n });
const [OPEN, ACCEPTED] = [1, 2];

/** A wallet was asked to pay an escrow of 6, and its reply was lost. */
const UNANSWERED = {
  askedWalletAt: 0,
  selection: { spares: 0, offers: [1, 2, 3].map(() => buildSignedOffer({ price: 2n })), reasons: [] },
};

/** Each call has a new client with a budget of 10, so only the stores and the chain connect them. */
function setUp() {
  const runStore = memoryRunStore();
  const records = new Map<Hex, Partial<JobRecord>>();
  const chain = { phases: new Map<Hex, number>(), timestamp: 0 };
  const endpoint = {
    transport: {},
    readContract: async ({ args }: { args: [Hex] }) => ({ phase: chain.phases.get(args[0]) ?? 0 }),
    getBlock: async () => ({ number: 1, timestamp: chain.timestamp }),
  };

  const connect = (hour = 0) =>
    ({
      runStore,
      keyStore: { get: async (jobId: Hex) => records.get(jobId) },
      client: { ...DOMAIN, public: endpoint },
      domain: DOMAIN,
      logger: silentLogger,
      confirmations: 1,
      dailyJobBudget: 10n,
      clock: { ...systemClock, now: () => hour * 3_600_000 },
    }) as unknown as JobClient;

  function save(job: number, changes: Partial<JobRecord> = {}): void {
    const jobId = testHash(job);
    records.set(jobId, { ...DOMAIN, jobId, request: REQUEST, transactions: [], ...records.get(jobId), ...changes });
  }

  /** Returns the function that releases the job's payment lock. */
  async function reserve(job: number, escrow: bigint, hour = 0) {
    save(job);
    const unlock = await tryPaymentLock(connect(), testHash(job));
    await reserveDailyBudget(connect(hour), { jobId: testHash(job), escrow }, {});
    return async () => unlock?.();
  }

  async function abandon(job: number, escrow: bigint, hour = 0): Promise<void> {
    const unlock = await reserve(job, escrow, hour);
    await unlock();
  }

  async function settle(job: number, escrow: bigint, hour = 0): Promise<void> {
    await abandon(job, escrow, hour);
    chain.phases.set(testHash(job), ACCEPTED);
    await recordJobEnd(connect(hour), testHash(job), "settled", undefined);
  }

  async function assertLeft(escrow: bigint): Promise<void> {
    await reserveDailyBudget(connect(), { escrow }, {});
    if (escrow < 10n) await assert.rejects(reserveDailyBudget(connect(), { escrow: escrow + 1n }, {}), SPENT);
  }

  return { runStore, records, chain, endpoint, connect, save, reserve, abandon, settle, assertLeft };
}

test("simultaneous jobs stay within the daily budget", async () => {
  const { reserve, assertLeft } = setUp();
  const results = await Promise.allSettled([1, 2, 3, 4, 5].map((job) => reserve(job, 3n)));

  assert.equal(results.filter(({ status }) => status === "fulfilled").length, 3);
  await assertLeft(1n);
});

test("a job whose call ended before it signed stops counting, and needs room to go on", async () => {
  const { abandon, settle, reserve } = setUp();
  await abandon(1, 6n);
  await settle(2, 6n);

  await assert.rejects(reserve(1, 6n), SPENT);
});

for (const isErased of [false, true]) {
  for (const isMined of [false, true]) {
    const name = `${isMined ? "for good if it's mined" : "until its request expires"}${isErased ? ", even erased" : ""}`;

    test(`a payment whose reply was lost counts ${name}`, async () => {
      const { records, chain, abandon, save, assertLeft } = setUp();
      await abandon(1, 6n);
      save(1, UNANSWERED);
      if (isErased) records.clear();

      chain.timestamp = REQUEST.expiry;
      await assertLeft(4n);

      if (isMined) chain.phases.set(testHash(1), OPEN);
      chain.timestamp += 1;
      await assertLeft(isMined ? 4n : 10n);
    });
  }
}

test("a canceled job stops counting, even after a crash or once it's erased", async () => {
  const { records, connect, abandon, save, assertLeft } = setUp();
  await abandon(1, 6n);
  save(1, { ...UNANSWERED, canceledAt: 0 });

  await abandon(2, 3n);
  await recordJobEnd(connect(), testHash(2), "canceled", undefined);
  records.delete(testHash(2));

  await assertLeft(10n);
});

test("a repeated job counts once, with the largest escrow that can arrive", async () => {
  const { reserve, settle, save, assertLeft } = setUp();
  for (const escrow of [7n, 6n]) await reserve(1, escrow);
  save(1, UNANSWERED);
  await settle(1, 2n);
  await settle(1, 2n);

  await assertLeft(4n);
});

test("a payment that is already on its way isn't refused", async () => {
  const { reserve, settle, save } = setUp();
  await settle(1, 7n);
  save(2, UNANSWERED);
  await reserve(2, 6n);

  await assert.rejects(reserve(3, 1n), SPENT);
});

test("an escrow counts for 24 hours, and the error says when there's room again", async () => {
  const { reserve, settle } = setUp();
  for (const hour of [1, 2, 3]) await settle(hour, 3n, hour);

  await assert.rejects(reserve(4, 6n, 4), { ...SPENT, message: /after 1970-01-02T02:00/ });
  await assert.rejects(reserve(4, 6n, 25.9), SPENT);
  await reserve(4, 6n, 26);
});

test("the day's settled jobs take one read, and no lookup", async (t) => {
  const { runStore, endpoint, connect, settle } = setUp();
  for (let job = 1; job <= 10; job++) await settle(job, 1n);

  const reads = [t.mock.method(runStore, "get"), t.mock.method(endpoint, "readContract")];
  await assert.rejects(reserveDailyBudget(connect(), { escrow: 1n }, {}), SPENT);
  assert.deepEqual(
    reads.map(({ mock }) => mock.callCount()),
    [1, 0],
  );
});

test("records of single jobs count once unless they're unpaid, even if their migration crashes", async (t) => {
  const { runStore, chain, save, settle, assertLeft } = setUp();
  await settle(9, 1n);
  for (const job of [1, 2, 3]) await runStore.put(`daily-${testHash(job)}`, '{"version":1,"escrow":"3","at":0}');
  chain.phases.set(testHash(1), ACCEPTED);
  save(2, { canceledAt: 0 });

  t.mock.method(runStore, "delete", () => Promise.reject(new Error("crashed")), { times: 1 });
  await assert.rejects(assertLeft(3n), /crashed/);
  await assertLeft(3n);

  // The ledger, read as one job.
  const [key = "", ...others] = await runStore.keys("daily-");
  const { version, escrow, at } = JSON.parse((await runStore.get(key)) ?? "");
  assert.deepEqual([version, escrow, at, others], [1, "7", 0, []]);
});

test("a folder's spending adds to that of the store that it moves into", async () => {
  const [folder, store] = [setUp(), setUp()];
  await folder.settle(1, 3n);
  await store.settle(2, 4n);
  for (const key of await folder.runStore.keys("")) await store.runStore.put(key, `${await folder.runStore.get(key)}`);

  await store.assertLeft(3n);
});

test("a job above the whole daily budget isn't worth a retry", async () => {
  await assert.rejects(setUp().reserve(1, 11n), { code: "BUDGET_TOO_LOW" });
});

test("a damaged record stops payments, but not a paid job", async () => {
  const { runStore, connect, reserve } = setUp();
  await runStore.put(`daily-${testHash(1)}`, '{"version":2}');

  await assert.rejects(reserve(2, 1n), { code: "RUN_DAMAGED" });
  await assert.doesNotReject(recordJobEnd(connect(), testHash(3), "settled", undefined));
});

test("a refusal gives the cost of a run's pruned jobs as an upper bound", async () => {
  const client = setUp().connect();

  await assert.rejects(reserveDailyBudget(client, { escrow: 11n, spent: { cost: 4n } }, {}), /cost 4 base units/);
  await assert.rejects(
    reserveDailyBudget(client, { escrow: 11n, spent: { cost: 4n, pruned: true } }, {}),
    /cost at most 4 base units/,
  );
});
