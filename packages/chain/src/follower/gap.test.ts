import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { memoryStore } from "../memory-store.ts";
import { FakeChain, fakeSource, fakeTime, filter } from "../testing/fake-chain.ts";
import type { Batch, BlockSource } from "../types.ts";
import { createFollower } from "./follower.ts";
import { type Gap, type GapPlan, RECENT_BLOCKS } from "./gap.ts";
import type { FollowerOptions } from "./options.ts";

const STOPPED_AT = 10;
const HEAD = 9_000;
const TIP_BLOCKS = 3;
const EVENT_BLOCKS = [5, 20, 30, 1_500, 8_950, 8_999];
const KEEPS_BLOCKS = 100;

const chain = new FakeChain("main", "full");
chain.mine(...Array.from({ length: HEAD }, (_, index) => (EVENT_BLOCKS.includes(index + 1) ? 1 : 0)));

const pruned = () => Object.assign(new Error("pruned history unavailable"), { code: 4444 });
const isOld = (block: unknown) => typeof block === "number" && block > 0 && block < HEAD - KEEPS_BLOCKS;

/** What an endpoint does with old logs and headers. */
type Pruning = { logs(): Promise<never[]>; header?(): Promise<undefined> };

const PRUNING = {
  refuses: { logs: () => Promise.reject(pruned()) },
  "answers with an empty list": { logs: async () => [] },
  "refuses in unknown words": { logs: () => Promise.reject(Object.assign(new Error("gone"), { code: -32_000 })) },
  "refuses old blocks too": { logs: () => Promise.reject(pruned()), header: () => Promise.reject(pruned()) },
  "has null for old blocks": { logs: async () => [], header: async () => undefined },
};

function prune(source: BlockSource, { logs, header }: Pruning): BlockSource {
  return {
    ...source,
    logsRange: (from, ...rest) => (isOld(from) ? logs() : source.logsRange(from, ...rest)),
    header: (block, signal) => (header && isOld(block) ? header() : source.header(block, signal)),
  };
}

/** Follows the chain up to `stoppedAt`, and then starts again at its head. */
async function comeBack(
  sources: BlockSource[],
  plan: GapPlan,
  extra: Partial<FollowerOptions<undefined>> = {},
  stoppedAt = STOPPED_AT,
) {
  const gaps: Gap[] = [];
  const batches: Batch[] = [];
  const options = { store: memoryStore(), filter, chainId: 31337, fromBlock: 0, sparse: true, ...fakeTime() };
  const tuning = { confirmations: TIP_BLOCKS, tipBlocks: TIP_BLOCKS, maxRange: 64 };

  const early = fakeSource(chain, "early", { view: (blocks) => blocks.slice(0, stoppedAt + 1) });
  await createFollower({ ...options, ...tuning, maxRange: HEAD, sources: [early], onBatch: () => {} }).sync(never());

  const follower = createFollower<undefined>({
    ...options,
    ...tuning,
    sources,
    resync: async (gap) => {
      assert.deepEqual(batches, []);
      gaps.push(gap);
      return plan;
    },
    onBatch: (batch) => void batches.push(batch),
    ...extra,
  });
  const { cursor } = await follower.sync(never());
  assert.equal(cursor?.number, HEAD);

  const events = batches.flatMap(({ blocks }) =>
    blocks.filter(({ logs }) => logs.length > 0).map(({ number }) => number),
  );
  return { gaps, events, skipped: batches.flatMap(({ skipped }) => skipped ?? []) };
}

const never = () => AbortSignal.timeout(20_000);

test("checks saved work once, before any block of a gap, and resumes at the blocks that aren't final", async () => {
  const { gaps, events, skipped } = await comeBack([fakeSource(chain, "a")], {});

  assert.deepEqual(
    gaps.map(({ from, block }) => [from, block]),
    [[STOPPED_AT + 1, HEAD - TIP_BLOCKS]],
  );
  assert.deepEqual(events, [8_999]);
  assert.deepEqual(skipped, [{ from: STOPPED_AT + 1, to: HEAD - TIP_BLOCKS }]);
});

test("reads a gap only as far as saved work needs it, and then the lookback", async () => {
  const plan: GapPlan = { lookbackBlocks: 60, needsEvents: (cursor) => Number(cursor?.number) < 30 };
  const { events } = await comeBack([fakeSource(chain, "a")], plan);

  assert.deepEqual(events, [20, 30, 8_950, 8_999]);
});

test("reads recent blocks without a check", async () => {
  const { gaps, events } = await comeBack([fakeSource(chain, "a")], {}, {}, HEAD - RECENT_BLOCKS);

  assert.deepEqual(gaps, []);
  assert.deepEqual(events, [8_950, 8_999]);
});

test("skips recent blocks if they'd take many log requests", async () => {
  const narrow = { ...fakeSource(chain, "a"), logRange: () => 10 };
  const { gaps, events } = await comeBack([narrow], {}, {}, HEAD - 100);

  assert.deepEqual(
    gaps.map(({ logRange }) => logRange),
    [10],
  );
  assert.deepEqual(events, [8_999]);
});

for (const [kind, pruning] of Object.entries(PRUNING)) {
  test(`comes back through an endpoint that ${kind}`, async () => {
    const plan: GapPlan = { lookbackBlocks: 60, needsEvents: (cursor) => Number(cursor?.number) < 100 };
    const { gaps, events } = await comeBack([prune(fakeSource(chain, "a"), pruning)], plan);

    assert.equal(gaps.length, 1);
    assert.deepEqual(events, [8_950, 8_999]);
  });
}

test("reads what's left of a lookback that is partly pruned", async () => {
  const { events } = await comeBack([prune(fakeSource(chain, "a"), PRUNING.refuses)], { lookbackBlocks: 1_200 });

  assert.deepEqual(events, [8_950, 8_999]);
});

test("checks saved work when even recent logs are pruned", async () => {
  const { gaps, events } = await comeBack([prune(fakeSource(chain, "a"), PRUNING.refuses)], {}, {}, HEAD - 500);

  assert.equal(gaps.length, 1);
  assert.deepEqual(events, [8_999]);
});

test("takes old logs from the one endpoint that has them, unless two must agree", async () => {
  const plan: GapPlan = { needsEvents: (cursor) => Number(cursor?.number) < 30 };
  const sources = () => [prune(fakeSource(chain, "a"), PRUNING.refuses), fakeSource(chain, "b")];

  assert.deepEqual((await comeBack(sources(), plan)).events, [20, 30, 8_999]);
  assert.deepEqual((await comeBack(sources(), plan, { agreement: 2 })).events, [8_999]);
});

test("delivers nothing of a long gap until the check succeeds", async () => {
  const seen: string[] = [];
  const resync = async () => {
    if (seen.push("check") < 3) throw new Error("missing trie node");
    return {};
  };
  await comeBack([fakeSource(chain, "a")], {}, { resync, onBatch: () => void seen.push("batch") });

  assert.deepEqual(seen.slice(0, 4), ["check", "check", "check", "batch"]);
});

test("reads a short gap from its logs if the check fails", async () => {
  const resync = () => Promise.reject(new Error("only one endpoint answered"));
  const { events, skipped } = await comeBack([fakeSource(chain, "a")], {}, { resync }, 1_400);

  assert.deepEqual([events, skipped], [[1_500, 8_950, 8_999], []]);
});

test("doesn't skip blocks because of a rate limit that passes", async () => {
  const time = fakeTime();
  const limitedUntil = time.clock.now() + 120_000;
  const before = (method: string) => {
    if (method === "logsRange" && time.clock.now() < limitedUntil)
      throw Object.assign(new Error("Too many requests"), { code: 429 });
  };
  const plan: GapPlan = { needsEvents: (cursor) => Number(cursor?.number) < 30 };

  assert.deepEqual((await comeBack([fakeSource(chain, "a", { before })], plan, time)).events, [20, 30, 8_999]);
});

for (const kind of ["refuses", "answers with an empty list"] as const) {
  test(`takes old logs from an archive that lags, beside an endpoint that ${kind}`, async () => {
    const archive = fakeSource(chain, "archive", { view: (blocks) => blocks.slice(0, -1) });
    const plan: GapPlan = { needsEvents: (cursor) => Number(cursor?.number) < 30 };

    assert.deepEqual(
      (await comeBack([prune(fakeSource(chain, "a"), PRUNING[kind]), archive], plan)).events,
      [20, 30, 8_999],
    );
  });
}

test("waits for an archive that is down for a moment, but not for one that stays down", async () => {
  const listEvents = async (downMs: number) => {
    const time = fakeTime();
    const backAt = time.clock.now() + downMs;
    const archive = fakeSource(chain, "archive", { before: () => assert.ok(time.clock.now() >= backAt) });
    const plan: GapPlan = { needsEvents: (cursor) => Number(cursor?.number) < 30 };
    return (await comeBack([prune(fakeSource(chain, "a"), PRUNING.refuses), archive], plan, time)).events;
  };

  assert.deepEqual([await listEvents(5_000), await listEvents(Number.POSITIVE_INFINITY)], [[20, 30, 8_999], [8_999]]);
});

test("checks again when a reorg replaces the checked block", async () => {
  const own = new FakeChain("own", "full");
  own.mine(...Array.from({ length: 1_100 }, () => 0));
  const checked: number[] = [];
  const follower = createFollower<undefined>({
    sources: [fakeSource(own, "a")],
    store: memoryStore(),
    filter,
    chainId: 31337,
    fromBlock: 0,
    sparse: true,
    tipBlocks: 60,
    resync: async ({ block }) => {
      checked.push(block);
      return {};
    },
    onBatch: () => {},
    ...fakeTime(),
  });
  await follower.sync(never());

  own.reorg(1, 0, 0);
  await follower.sync(never());
  assert.deepEqual(checked, [1_052]);

  own.reorg(55, ...Array.from({ length: 56 }, () => 0));
  await follower.sync(never());
  assert.deepEqual(checked, [1_052, 1_054]);
});

test("doesn't take another chain's pruned blocks for its own", async () => {
  const other = new FakeChain("other", "full");
  other.mine(...Array.from({ length: HEAD }, () => 0));
  const source = prune(fakeSource(other, "a"), PRUNING["refuses old blocks too"]);

  await assert.rejects(comeBack([source], {}), (error) => isQuorateError(error, "CHAIN_RESET"));
});
