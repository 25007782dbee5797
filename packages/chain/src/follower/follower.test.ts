import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { seededRandom } from "@quorate/testkit";
import { memoryStore } from "../memory-store.ts";
import { FakeChain, type Faults, fakeSource, fakeTime, filter, StrictConsumer } from "../testing/fake-chain.ts";
import type { BlockSource, FollowerStore } from "../types.ts";
import { createFollower, type Follower } from "./follower.ts";
import type { FollowerOptions } from "./options.ts";

type Setup = { follower: Follower; consumer: StrictConsumer; store: FollowerStore<undefined> };

function setUp(
  sources: BlockSource[],
  extra: Partial<FollowerOptions<undefined>> = {},
  consumer = new StrictConsumer(extra.fromBlock ?? 0),
): Setup {
  const store = extra.store ?? memoryStore();
  const follower = createFollower<undefined>({
    sources,
    store,
    filter,
    chainId: 31337,
    fromBlock: 0,
    confirmations: 3,
    maxRange: 8,
    tipRange: 4,
    requestTimeoutMs: 50,
    onBatch: consumer.onBatch,
    random: () => 0.5,
    ...fakeTime(),
    ...extra,
  });
  return { follower, consumer, store };
}

const never = (): AbortSignal => AbortSignal.timeout(20_000);
const hasCode = (code: string) => (error: unknown) => isQuorateError(error, code);

test("delivers every block once, in order and with its logs, during backfill and at the tip", async () => {
  const chain = new FakeChain();
  chain.mine(1, 0, 2, 0, 0, 1, 0, 3, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 2, 1);
  const { follower, consumer } = setUp([fakeSource(chain, "a")]);
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(status.counters.logs, 11);
  assert.equal(status.cursor?.hash, chain.tip.hash);
  assert.equal(status.finalTo, chain.tip.number - 3);
  chain.mine(1, 1);
  await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(consumer.batches.at(-1)?.caughtUp, true);
});

test("marks a batch as final exactly when its last block has enough confirmations", async () => {
  const chain = new FakeChain();
  chain.mine(...Array.from({ length: 20 }, () => 1));
  const { follower, consumer } = setUp([fakeSource(chain, "a")]);
  await follower.sync(never());
  for (const batch of consumer.batches) {
    assert.equal(batch.final, (batch.blocks.at(-1)?.number ?? 0) <= chain.tip.number - 3);
    assert.ok(batch.finalTo <= (batch.blocks.at(-1)?.number ?? 0));
  }
  assert.deepEqual(new Set(consumer.batches.map((batch) => batch.final)), new Set([true, false]));
});

test("starts at fromBlock, and waits for the chain to reach it", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1);
  const { follower, consumer } = setUp([fakeSource(chain, "a")], { fromBlock: 5 });
  const abort = new AbortController();
  const run = follower.run(abort.signal);
  while (follower.status().lastPollAt === undefined) await new Promise((resolve) => setImmediate(resolve));
  assert.equal(consumer.batches.length, 0);
  chain.mine(1, 1, 1, 1);
  while (!follower.status().caughtUp) await new Promise((resolve) => setImmediate(resolve));
  abort.abort();
  await run;
  assert.deepEqual(consumer.blocks, chain.expected(5));
});

test("delivers a reorg as one batch with a rollback and new blocks", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
  const { follower, consumer } = setUp([fakeSource(chain, "a")]);
  await follower.sync(never());
  chain.reorg(2, 2, 2, 2);
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.deepEqual(consumer.batches.at(-1)?.rollback, { toBlock: 8, toHash: chain.canonical[8]?.hash, removed: 2 });
  assert.equal(status.counters.rollbacks, 1);
  assert.equal(status.counters.finalityBroken, 0);
});

test("follows a deep reorg to its fork point and reports broken finality", async () => {
  const chain = new FakeChain();
  chain.mine(...Array.from({ length: 60 }, (_, i) => i % 3));
  const { follower, consumer } = setUp([fakeSource(chain, "a")]);
  await follower.sync(never());
  chain.reorg(41, ...Array.from({ length: 50 }, (_, i) => i % 2));
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(consumer.batches.find((batch) => batch.rollback)?.rollback?.toBlock, 19);
  assert.equal(status.counters.finalityBroken, 1);
});

test("follows a reorg to a shorter chain", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1, 1, 1);
  const { follower, consumer } = setUp([fakeSource(chain, "a")]);
  await follower.sync(never());
  chain.reorg(4, 1, 1);
  await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
});

test("rolls back to the start when the first block is reorged", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1);
  const { follower, consumer } = setUp([fakeSource(chain, "a")], { fromBlock: 2 });
  await follower.sync(never());
  chain.reorg(4, 1, 0, 1, 1);
  await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(2));
  assert.deepEqual(consumer.batches.at(-1)?.rollback, { toBlock: 1, toHash: undefined, removed: 3 });
});

test("throws a coded error for a reorg deeper than the stored headers", async () => {
  const chain = new FakeChain();
  chain.mine(...Array.from({ length: 30 }, () => 0));
  const { follower } = setUp([fakeSource(chain, "a")], { keepHeaders: 10 });
  await follower.sync(never());
  chain.reorg(15, ...Array.from({ length: 20 }, () => 0));
  await assert.rejects(follower.sync(never()), hasCode("REORG_TOO_DEEP"));
});

test("throws a coded error for a reset chain of any height, also after the follower restarts", async () => {
  for (const blocks of [3, 30]) {
    const chain = new FakeChain("first");
    chain.mine(...Array.from({ length: 10 }, () => 1));
    const first = setUp([fakeSource(chain, "a")]);
    await first.follower.sync(never());
    const replaced = new FakeChain("second");
    replaced.mine(...Array.from({ length: blocks }, () => 1));
    chain.canonical = replaced.canonical;
    await assert.rejects(first.follower.sync(never()), hasCode("CHAIN_RESET"));
    const again = setUp([fakeSource(replaced, "a")], { store: first.store });
    await assert.rejects(again.follower.sync(never()), hasCode("CHAIN_RESET"));
    assert.equal(again.consumer.batches.length, 0);
  }
});

test("resumes from its store, whatever happened in between", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1, 1, 1);
  const first = setUp([fakeSource(chain, "a")]);
  await first.follower.sync(never());
  chain.reorg(3, 1, 1, 1, 1, 1);
  const second = setUp([fakeSource(chain, "a")], { store: first.store }, first.consumer);
  await second.follower.sync(never());
  assert.deepEqual(first.consumer.blocks, chain.expected(0));
});

test("stops without moving the cursor when the handler throws", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1);
  const store = memoryStore();
  let calls = 0;
  const failing = createFollower<undefined>({
    sources: [fakeSource(chain, "a")],
    store,
    filter,
    chainId: 31337,
    fromBlock: 0,
    confirmations: 3,
    onBatch: () => {
      calls += 1;
      if (calls === 2) throw new RangeError("consumer is broken");
    },
    ...fakeTime(),
  });
  await assert.rejects(failing.sync(never()), RangeError);
  assert.equal((await store.load())?.tail.at(-1)?.number, 1);
});

test("detects omitted logs with the bloom filter and recovers them from receipts", async () => {
  for (const confirmations of [0, 3, 30]) {
    const chain = new FakeChain();
    chain.mine(0, 1, 0, 2, 0, 0, 1, 0, 1, 0, 2);
    const { follower, consumer } = setUp([fakeSource(chain, "a", { logs: () => [] })], {
      confirmations,
      keepHeaders: 100,
    });
    const status = await follower.sync(never());
    assert.deepEqual(consumer.blocks, chain.expected(0));
    assert.equal(status.counters.omissions, 5);
    assert.ok(status.counters.sourceLies >= 5);
  }
});

test("recovers logs that one endpoint omits from another", async () => {
  const chain = new FakeChain();
  chain.mine(0, 1, 0, 2, 0, 0, 1);
  const faults: Faults = { logs: () => [], receipts: "missing" };
  const { follower, consumer } = setUp([
    fakeSource(chain, "omits", faults),
    fakeSource(chain, "honest", { receipts: "missing" }),
  ]);
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.ok(status.counters.omissions >= 1);
});

test("retries a single endpoint without receipts until it returns the missing logs", async () => {
  const chain = new FakeChain();
  chain.mine(0, 1, 0, 0, 0, 0, 1);
  let omit = 3;
  const faults: Faults = { receipts: "missing", logs: (logs) => (logs.length > 0 && omit-- > 0 ? [] : logs) };
  const { follower, consumer } = setUp([fakeSource(chain, "a", faults)]);
  await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
});

test("retries when all endpoints serve a block before its logs", async () => {
  for (const receipts of ["honest", "missing"] as const) {
    for (const count of [2, 3]) {
      const chain = new FakeChain();
      chain.mine(0, 0, 0, 0, 0, 0, 1);
      const nodes = Array.from({ length: count }, (_, i) => {
        let omit = 2;
        return fakeSource(chain, `n${i}`, { receipts, logs: (logs) => (logs.length > 0 && omit-- > 0 ? [] : logs) });
      });
      const { follower, consumer } = setUp(nodes);
      await follower.sync(never());
      assert.deepEqual(consumer.blocks, chain.expected(0), `${count} nodes, receipts ${receipts}`);
    }
  }
});

test("needs receipts from two endpoints to override two that report no logs", async () => {
  for (const withReceipts of [1, 2]) {
    const chain = new FakeChain();
    chain.mine(0, 0, 0, 0, 0, 0, 1);
    const nodes = [0, 1].map((i) =>
      fakeSource(chain, `n${i}`, { receipts: i < withReceipts ? "honest" : "missing", logs: () => [] }),
    );
    const { counters } = await setUp(nodes).follower.sync(never());
    assert.equal(counters.logs, withReceipts - 1);
  }
});

test("accepts a block without logs after endpoints report it five times", async () => {
  for (const count of [1, 2]) {
    const chain = new FakeChain();
    chain.mine(0, 0, 0, 0, 1, 1, 1);
    let asked = 0;
    const none = (logs: readonly unknown[]): [] => {
      if (logs.length > 0) asked += 1;
      return [];
    };
    const nodes = Array.from({ length: count }, (_, i) =>
      fakeSource(chain, `n${i}`, { receipts: "missing", logs: none }),
    );
    const status = await setUp(nodes).follower.sync(never());
    assert.equal(status.counters.blocks, chain.expected(0).length);
    // Each poll covers all three blocks, and no count restarts.
    assert.ok(asked <= count * 3 * 3 * 5, `${count} nodes were asked ${asked} times`);
  }
});

test("doesn't stall on bloom filter false positives", async () => {
  for (const [receipts, sources] of [
    ["honest", 1],
    ["missing", 1],
    ["missing", 2],
    ["missing", 3],
  ] as const) {
    const chain = new FakeChain("full", "full");
    chain.mine(0, 1, 0, 0, 0, 0, 1);
    const nodes = Array.from({ length: sources }, (_, i) => fakeSource(chain, `n${i}`, { receipts }));
    const { follower, consumer } = setUp(nodes);
    const status = await follower.sync(never());
    assert.deepEqual(consumer.blocks, chain.expected(0));
    assert.ok(status.counters.bloomFalsePositives >= 5);
    assert.equal(status.counters.omissions, 0);
  }
});

test("skips the log request when a verified bloom filter doesn't match", async () => {
  const chain = new FakeChain();
  chain.mine(0, 0, 0, 1, 0, 0);
  const source = fakeSource(chain, "a", { header: (header) => ({ ...header, verified: true }) });
  const { follower, consumer } = setUp([source], { confirmations: 20 });
  await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(source.calls.get("logs"), 1);
});

test("shrinks the range for an endpoint that limits it, without a penalty", async () => {
  const chain = new FakeChain();
  chain.mine(...Array.from({ length: 40 }, (_, i) => i % 2));
  const source = fakeSource(chain, "a");
  const limited: BlockSource = {
    ...source,
    logsRange: async (from, to, wanted, signal) => {
      if (to - from + 1 > 3) throw Object.assign(new Error("query exceeds max block range 3"), { code: -32005 });
      return await source.logsRange(from, to, wanted, signal);
    },
  };
  const { follower, consumer } = setUp([limited], { maxRange: 16 });
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(status.counters.sourceErrors, 0);
});

test("times out an unresponsive endpoint and fails over", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1);
  const faults: Faults = {};
  const { follower, consumer } = setUp([fakeSource(chain, "hangs", faults), fakeSource(chain, "b")]);
  await follower.sync(never());
  faults.before = () => new Promise(() => {});
  chain.mine(1, 1, 1);
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(status.sources[0]?.healthy, false);
  assert.equal(status.sources[1]?.healthy, true);
});

test("retries a lost response without a penalty", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1);
  let asked = 0;
  const loses = fakeSource(chain, "loses", {
    before: (method) => (method === "latest" && asked++ === 0 ? new Promise(() => {}) : undefined),
  });
  const { follower, consumer } = setUp([loses], { requestTimeoutMs: 300 });
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(asked, 2);
  assert.equal(status.counters.sourceErrors, 0);
});

test("falls behind by seconds at most when an endpoint loses a quarter of its responses", async () => {
  const chain = new FakeChain();
  const time = fakeTime();
  const random = seededRandom(7).next;
  const start = time.clock.now();
  const loses = fakeSource(chain, "loses", {
    before: () => {
      while (chain.tip.number < (time.clock.now() - start) / 2_000) chain.mine(0);
      if (random() < 0.25) throw new Error("connection reset");
    },
  });
  const stop = new AbortController();
  let seenAt = start;
  let blindMs = 0;
  const { follower } = setUp([loses], {
    ...time,
    random,
    sleep: async (ms, signal) => {
      if (follower.status().caughtUp) {
        blindMs = Math.max(blindMs, time.clock.now() - seenAt);
        seenAt = time.clock.now();
      }
      await time.sleep(ms, signal);
      if (time.clock.now() - start > 1_200_000) stop.abort();
    },
  });
  await follower.run(stop.signal);
  assert.ok(blindMs > 0 && blindMs <= 10_000, `blind for ${blindMs} ms`);
});

test("doesn't extend a cooldown when the clock is set back", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1);
  const time = fakeTime();
  let back = 0;
  let isDown = true;
  const source = fakeSource(chain, "restarts", {
    before: () => {
      if (isDown) throw new Error("the network is not up");
    },
  });
  let waitedMs = 0;
  const { follower, consumer } = setUp([source], {
    clock: { now: () => time.clock.now() - back },
    sleep: async (ms, signal) => {
      if (!isDown) waitedMs += ms;
      else if (follower.status().counters.sourceErrors >= 3) [isDown, back] = [false, 3_600_000];
      await time.sleep(ms, signal);
    },
  });
  await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(waitedMs, 0);
});

for (const [pollS, newBlocks, caughtUp] of [
  [6, 1, true],
  [60, 1, true],
  [60, 5, false],
] as const) {
  test(`is ${caughtUp ? "caught up" : "behind"} after a poll of ${pollS} s, in which the chain grew by ${newBlocks}`, async () => {
    const chain = new FakeChain();
    chain.mine(1);
    const stop = new AbortController();
    let now = 0;
    const { follower } = setUp([fakeSource(chain, "slow")], {
      clock: { now: () => now },
      onBatch: ({ caughtUp: isLast }) => {
        if (!isLast) return;
        now += pollS * 1_000;
        chain.mine(...Array(newBlocks).fill(0));
      },
      sleep: async () => stop.abort(),
    });

    await follower.run(stop.signal);
    assert.equal(follower.status().caughtUp, caughtUp);
  });
}

test("never rolls back because of a lagging endpoint", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1, 1, 1, 1);
  const ahead: Faults = {};
  const { follower, consumer } = setUp([
    fakeSource(chain, "ahead", ahead),
    fakeSource(chain, "behind", { view: (canonical) => canonical.slice(0, -3) }),
  ]);
  await follower.sync(never());
  ahead.before = () => {
    throw new Error("connection refused");
  };
  const abort = new AbortController();
  const run = follower.run(abort.signal);
  const failures = follower.status().counters.sourceErrors;
  while (follower.status().counters.sourceErrors < failures + 3) await new Promise((resolve) => setImmediate(resolve));
  abort.abort();
  await run;
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(follower.status().counters.rollbacks, 0);
  assert.equal(follower.status().caughtUp, false);
});

test("ignores an endpoint of another chain, and throws a coded error if all are", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1);
  const wrong = fakeSource(chain, "wrong", { chainId: 1 });
  const mixed = setUp([wrong, fakeSource(chain, "right")]);
  await mixed.follower.sync(never());
  assert.deepEqual(mixed.consumer.blocks, chain.expected(0));
  const withoutOthers = setUp([wrong]);
  await assert.rejects(withoutOthers.follower.sync(never()), hasCode("CHAIN_MISMATCH"));
});

test("rejects a longer chain forged by one endpoint out of three", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1, 1);
  const forged = new FakeChain("main");
  forged.mine(1, 1, 9, 9, 9, 9, 9, 9, 9);
  const { follower, consumer } = setUp([fakeSource(forged, "forger"), fakeSource(chain, "b"), fakeSource(chain, "c")]);
  await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  chain.mine(1, 1);
  forged.mine(1, 1);
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.equal(status.counters.rollbacks, 0);
});

test("waits instead of guessing when two required endpoints disagree", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1);
  const fork = new FakeChain("fork");
  fork.mine(2, 2);
  const { follower, consumer } = setUp([fakeSource(chain, "a"), fakeSource(fork, "b")], { agreement: 2 });
  await assert.rejects(follower.sync(AbortSignal.timeout(200)));
  assert.equal(consumer.batches.length, 0);
  assert.equal(follower.status().lastError?.code, "SOURCES_DISAGREE");
});

test("rejects logs that are from another block or contract, repeated, or not in the bloom filter", async () => {
  const chain = new FakeChain();
  chain.mine(2, 2);
  const first = chain.canonical[1] as { logs: readonly { logIndex: number }[] };
  const lies: NonNullable<Faults["logs"]>[] = [
    (logs) => logs.map((log) => ({ ...log, blockHash: chain.canonical[0]?.hash ?? "0x" })),
    (logs) => logs.map((log) => ({ ...log, address: "0x3333333333333333333333333333333333333333" as const })),
    (logs) => logs.flatMap((log) => [log, log]),
    (logs) => logs.map((log) => ({ ...log, topics: [`0x${"77".repeat(32)}` as const] })),
  ];
  for (const lie of lies) {
    const { follower, consumer } = setUp([fakeSource(chain, "liar", { logs: lie }), fakeSource(chain, "honest")]);
    const status = await follower.sync(never());
    assert.deepEqual(consumer.blocks, chain.expected(0));
    assert.ok((status.sources[0]?.lies ?? 0) >= 1);
  }
  assert.equal(first.logs.length, 4);
});

test("rejects a forged parent hash", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1, 1, 1, 1);
  const forge: Faults = {
    header: (header) => (header.number === 4 ? { ...header, parentHash: `0x${"55".repeat(32)}` } : header),
  };
  const { follower, consumer } = setUp([fakeSource(chain, "liar", forge), fakeSource(chain, "honest")]);
  const status = await follower.sync(never());
  assert.deepEqual(consumer.blocks, chain.expected(0));
  assert.ok((status.sources[0]?.lies ?? 0) >= 1);
});

test("advances finality with the finalized tag, without new blocks", async () => {
  const chain = new FakeChain();
  chain.mine(...Array.from({ length: 12 }, () => 1));
  let finalized = 3;
  const source = { ...fakeSource(chain, "a"), finalized: async () => chain.canonical[finalized] };
  const { follower, consumer } = setUp([source], { useFinalizedTag: true });
  await follower.sync(never());
  assert.equal(follower.status().finalTo, 3);
  finalized = 9;
  await follower.sync(never());
  assert.deepEqual(consumer.batches.at(-1)?.blocks, []);
  assert.equal(consumer.batches.at(-1)?.finalTo, 9);
});

test("rejects invalid options with a coded error", async () => {
  const chain = new FakeChain();
  const source = fakeSource(chain, "a");
  for (const extra of [
    { agreement: 2 },
    { confirmations: -1 },
    { keepHeaders: 3 },
    { maxRange: 0 },
    { fromBlock: 1.5 },
  ]) {
    assert.throws(() => setUp([source], extra), hasCode("FOLLOWER_CONFIG"));
  }
  chain.mine(1, 1, 1);
  const late = setUp([source], { fromBlock: 2 });
  await late.follower.sync(never());
  await assert.rejects(
    setUp([source], { store: late.store, fromBlock: 1 }).follower.sync(never()),
    hasCode("FOLLOWER_CONFIG"),
  );
  const both = Promise.allSettled([late.follower.sync(never()), late.follower.sync(never())]);
  const [, refused] = await both;
  assert.ok(refused.status === "rejected" && isQuorateError(refused.reason, "FOLLOWER_CONFIG"));
});

test("delivers every log in sparse mode, across reorgs and with few requests", async () => {
  const chain = new FakeChain();
  chain.mine(...Array.from({ length: 400 }, (_, i) => (i % 50 === 7 ? 2 : 0)));
  const source = fakeSource(chain, "a");
  const blocks: { number: number; ids: string[] }[] = [];
  const { follower } = setUp([source], {
    sparse: true,
    tipBlocks: 3,
    maxRange: 100,
    onBatch: ({ rollback, blocks: added }) => {
      if (rollback !== undefined)
        blocks.splice(0, blocks.length, ...blocks.filter((b) => b.number <= rollback.toBlock));
      for (const { number, logs: found } of added)
        blocks.push({ number, ids: found.map(({ transactionHash }) => transactionHash) });
    },
  });
  const expected = (): string[] =>
    chain.expected(0).flatMap((block) => block.logs.map(({ transactionHash }) => transactionHash));
  const held = (): string[] => blocks.flatMap(({ ids }) => ids);
  await follower.sync(never());
  assert.deepEqual(held(), expected());
  assert.ok([...source.calls.values()].reduce((sum, count) => sum + count, 0) < 40, JSON.stringify([...source.calls]));
  chain.mine(...Array.from({ length: 30 }, () => 1));
  await follower.sync(never());
  chain.reorg(20, 1, 0, 2, ...Array.from({ length: 30 }, () => 0));
  await follower.sync(never());
  assert.deepEqual(held(), expected());
});

test("recovers logs omitted from a range from another endpoint, without bloom filters", async () => {
  const chain = new FakeChain("full", "full");
  chain.mine(...Array.from({ length: 60 }, (_, i) => (i % 9 === 4 ? 1 : 0)));
  const found: string[] = [];
  const { follower } = setUp([fakeSource(chain, "a", { logs: () => [] }), fakeSource(chain, "b")], {
    sparse: true,
    tipBlocks: 3,
    onBatch: ({ blocks }) => {
      for (const { logs } of blocks) found.push(...logs.map(({ transactionHash }) => transactionHash));
    },
  });
  await follower.sync(never());
  const deep = chain.expected(0).filter(({ number }) => number <= chain.tip.number - 3);
  for (const { logs } of deep) for (const { transactionHash } of logs) assert.ok(found.includes(transactionHash));
});

test("reads only final blocks while idle", async () => {
  const chain = new FakeChain();
  chain.mine(...Array.from({ length: 1_000 }, () => 1));
  const source = fakeSource(chain, "a");
  const seen: number[] = [];
  let isCalm = false;
  const { follower } = setUp([source], {
    sparse: true,
    tipBlocks: 3,
    isCalm: () => isCalm,
    fromBlock: 990,
    onBatch: ({ blocks }) => {
      seen.push(...blocks.filter(({ logs }) => logs.length > 0).map(({ number }) => number));
    },
  });
  await follower.sync(never());
  assert.deepEqual(seen, [990, 991, 992, 993, 994, 995, 996, 997, 998, 999, 1_000]);
  isCalm = true;
  chain.mine(1, 1, 1, 1, 1);
  await follower.sync(never());
  assert.deepEqual(seen.slice(11), [1_001, 1_002]);
  isCalm = false;
  await follower.sync(never());
  assert.deepEqual(seen.slice(13), [1_003, 1_004, 1_005]);
});

test("follows a pruned endpoint, alone or next to an archive node", async () => {
  const chain = new FakeChain();
  chain.mine(1, 1, 1, 1, 1);
  const pruned = fakeSource(chain, "pruned");
  const header = pruned.header.bind(pruned);
  pruned.header = async (reference, signal) => {
    if (reference === 0) throw Object.assign(new Error("pruned history unavailable"), { code: 4444 });
    return await header(reference, signal);
  };
  for (const sources of [[pruned], [pruned, fakeSource(chain, "whole")]]) {
    const { follower, consumer } = setUp(sources, { fromBlock: 2 });
    await follower.sync(never());
    assert.deepEqual(consumer.blocks, chain.expected(2));
  }
});
