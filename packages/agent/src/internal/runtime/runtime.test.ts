import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { BlockHeader } from "@quorate/chain/internal";
import { createSemaphore, silentLogger } from "@quorate/core/internal";
import { assertCode, fakeClock, recordingLogger, testHash, until } from "@quorate/testkit";
import { fakeSource as source } from "../../testing/ports.ts";
import { listWaitWarnings } from "../config/policy-waits.ts";
import { createEffectRunner, type KeyedEffect } from "../performing/effect-runner.ts";
import { createHorizonTracker } from "./horizons.ts";

const effect = (key: string): KeyedEffect => ({ key, type: "test", jobId: "0x" });

describe("the effect runner", () => {
  it("runs a key once at a time, and again when it is wanted again", async () => {
    const stop = new AbortController();
    const running: string[] = [];
    let release = (): void => {};
    const runner = createEffectRunner({
      execute: async ({ key }) => {
        running.push(key);
        await new Promise<void>((resolve) => {
          release = resolve;
        });
      },
      logger: silentLogger,
      signal: stop.signal,
    });
    runner.want([effect("a")]);
    runner.want([effect("a")]);
    assert.deepEqual(running, ["a"]);
    release();
    await until(() => runner.active().length === 0);
    runner.want([effect("a")]);
    assert.deepEqual(running, ["a", "a"]);
    release();
    stop.abort();
    await runner.idle();
  });

  it("retries a failed effect while it's wanted, and counts failures by code", async () => {
    const stop = new AbortController();
    let tries = 0;
    const runner = createEffectRunner({
      execute: async () => {
        tries += 1;
        if (tries < 2) throw new Error("once");
      },
      logger: silentLogger,
      signal: stop.signal,
    });
    runner.want([effect("a")]);
    await until(() => tries === 2 && runner.active().length === 0);
    assert.deepEqual([...runner.failures()], [["UNEXPECTED", 1]]);
    stop.abort();
  });

  it("aborts an unwanted effect, and restarts it if it's wanted again before it ends", async () => {
    const stop = new AbortController();
    const log: string[] = [];
    const runner = createEffectRunner({
      execute: (_, signal) =>
        new Promise((resolve) => {
          log.push("start");
          signal.addEventListener("abort", () => {
            log.push("abort");
            setImmediate(resolve);
          });
        }),
      logger: silentLogger,
      signal: stop.signal,
    });
    runner.want([effect("a")]);
    runner.want([]);
    runner.want([effect("a")]);
    await until(() => log.length === 3);
    assert.deepEqual(log, ["start", "abort", "start"]);
    stop.abort();
    await runner.idle();
    assert.deepEqual(log, ["start", "abort", "start", "abort"]);
  });
});

describe("the semaphore", () => {
  it("admits up to its size in FIFO order, and forgets aborted waiters", async () => {
    const semaphore = createSemaphore(1);
    const signal = new AbortController().signal;
    const giveUp = new AbortController();
    const order: string[] = [];
    const leave = await semaphore.enter(signal);
    const quitter = semaphore.enter(giveUp.signal).catch(() => order.push("gave up"));
    const second = semaphore.enter(signal).then((done) => {
      order.push("second");
      return done;
    });
    giveUp.abort(new Error("no more"));
    await quitter;
    assert.equal(semaphore.load(), 2);
    leave();
    leave();
    const leaveSecond = await second;
    assert.deepEqual(order, ["gave up", "second"]);
    assert.equal(semaphore.load(), 1);
    leaveSecond();
    assert.equal(semaphore.load(), 0);
  });
});

const delivered = (from: number, to: number, fork = 0) =>
  Array.from({ length: to - from + 1 }, (_, index) => ({
    number: from + index,
    hash: testHash((from + index) * 10 + fork),
    timestamp: 1000 + from + index,
  }));

describe("the horizons", () => {
  const signal = new AbortController().signal;
  const make = (policy: { mode?: "depth" | "finalized"; endpoints?: number } = {}) => {
    const logger = recordingLogger();
    const keeper = createHorizonTracker({
      policy: { confirmations: 2, finality: { mode: "depth", depth: 4, endpoints: 2, ...policy } },
      chainId: 31337,
      delivered: [],
      clock: fakeClock(),
      logger,
    });
    return { keeper, logger };
  };

  it("are final only where two endpoints show the same block deep enough", async () => {
    const { keeper } = make();
    const [one, late] = [source(() => 10), source(() => 8)];
    keeper.deliver(delivered(1, 10));
    assert.equal(await keeper.poll(one, signal), false);
    assert.deepEqual(keeper.current(), {
      head: { number: 10, timestamp: 1010 },
      confirmed: { number: 8, timestamp: 1008 },
      deep: { number: 6, timestamp: 1006 },
    });
    assert.equal(await keeper.poll(late, signal), true);
    assert.equal(keeper.current()?.final?.number, 4, "the lower of both endpoints counts");
    assert.equal(await keeper.poll(late, signal), false, "it did not move");
  });

  it("keep their time on Base with a policy from its 2-second blocks, whatever one endpoint's clock says", async () => {
    const policy = { confirmations: 3, finality: { mode: "depth", depth: 15, endpoints: 2 } } as const;
    const keeper = createHorizonTracker({
      policy,
      chainId: 8_453,
      delivered: [],
      clock: fakeClock(),
      logger: silentLogger,
    });
    const timeOf = (number: number): number => Math.floor(number / 5);
    const sayTime = (timestamp: number) => {
      const honest = source(() => 1_000);
      return { ...honest, latest: async () => ({ ...(await honest.latest()), timestamp }) };
    };
    keeper.deliver(delivered(1, 1_000).map((block) => ({ ...block, timestamp: timeOf(block.number) })));
    await keeper.poll(sayTime(1e9), signal);
    await keeper.poll(sayTime(200), signal);
    const { confirmed, deep, final } = keeper.current() ?? {};
    assert.deepEqual([confirmed?.timestamp, deep?.timestamp, final?.timestamp], [198, 170, 170]);
    const listed = (changes: object): number => listWaitWarnings({ ...policy, ...changes }, 8_453, 200).length;
    assert.deepEqual([listed({}), listed({ confirmations: 30 }), listed({ confirmationSeconds: 1 })], [2, 1, 1]);
  });

  it("reach a finalized block that is 50 minutes of 200 ms blocks below the head", async () => {
    const { keeper } = make({ mode: "finalized", endpoints: 1 });
    keeper.deliver(delivered(1, 30_000).map((block) => ({ ...block, timestamp: Math.floor(block.number / 5) })));
    await keeper.poll(
      source(() => 15_005),
      signal,
    );
    assert.equal(keeper.current()?.final?.number, 15_000);
  });

  it("are deep but not final if only one of two required endpoints agrees", async () => {
    const { keeper } = make();
    const down = { ...source(() => 10), latest: () => Promise.reject(new Error("down")) };
    keeper.deliver(delivered(1, 10));
    await keeper.poll(
      source(() => 10),
      signal,
    );
    await assert.rejects(keeper.poll(down, signal), /down/);
    assert.equal(keeper.current()?.final, undefined);
    assert.equal(keeper.current()?.deep?.number, 6);
  });

  it("are neither while an endpoint shows another block as final, unless it serves another chain", async () => {
    const { keeper } = make();
    const fork = source(() => 10, 1);
    keeper.deliver(delivered(1, 10));
    await assertCode(keeper.poll({ ...fork, chainId: async () => 1 }, signal), "CHAIN_MISMATCH");
    assert.equal(keeper.current()?.deep?.number, 6);
    await keeper.poll(fork, signal);
    assert.equal(keeper.current()?.final, undefined);
    assert.equal(keeper.current()?.deep, undefined);
    keeper.deliver(delivered(5, 12, 1), 4);
    assert.equal(keeper.current()?.deep?.number, 8, "the follower went over to its chain");
  });

  it("advance with new blocks while an endpoint is silent", async () => {
    const { keeper } = make();
    const [one, other, third] = [source(() => 20), source(() => 20), source(() => 20)];
    const answer = Promise.withResolvers<BlockHeader>();
    keeper.deliver(delivered(1, 10));
    const asked = keeper.poll({ ...third, latest: () => answer.promise }, signal);
    await keeper.poll(one, signal);
    assert.equal(await keeper.poll(other, signal), true);
    assert.equal(keeper.current()?.final?.number, 6);
    keeper.deliver(delivered(11, 20));
    await keeper.poll(one, signal);
    answer.resolve(await third.latest());
    assert.equal(await asked, true);
    assert.equal(keeper.current()?.final?.number, 16);
  });

  it("report a stall when an endpoint keeps lagging, but not after a brief outage", async () => {
    const { keeper } = make();
    let height = 10;
    const [one, other] = [source(() => height), source(() => Math.min(height, 100))];
    const ask = async (times: number): Promise<void> => {
      for (let count = 0; count < times; count++) for (const each of [one, other]) await keeper.poll(each, signal);
    };
    keeper.deliver(delivered(1, 10));
    await ask(10);
    height = 100;
    keeper.deliver(delivered(11, 100));
    await ask(10);
    assert.equal(keeper.getStallReason(), undefined);
    height = 200;
    keeper.deliver(delivered(101, 200));
    await ask(1);
    assert.equal(keeper.getStallReason(), undefined);
    await ask(4);
    assert.match(keeper.getStallReason() ?? "", /at block 200, and fewer than 2 endpoints show a final one above 96/);
  });

  it("take the chain's own finalized block when the policy says so", async () => {
    const { keeper } = make({ mode: "finalized" });
    keeper.deliver(delivered(1, 10));
    for (const each of [source(() => 10), source(() => 10)]) await keeper.poll(each, signal);
    assert.equal(keeper.current()?.final?.number, 5);
  });

  it("wait for a chain that finalizes after 3,600 blocks, also when they begin above its finalized block", async () => {
    const { keeper } = make({ mode: "finalized" });
    // Four blocks per second.
    const timed = <T extends { number: number }>(block: T): T => ({ ...block, timestamp: 1e9 + (block.number >> 2) });
    let [head, finalized] = [20_000, 16_400];
    const nodes = [0, 1].map(() => {
      const node = source(() => head);
      return { ...node, finalized: async () => timed((await node.header(finalized)) as BlockHeader) };
    });
    const ask = async (): Promise<unknown> => {
      for (let round = 0; round < 10; round += 1) for (const node of nodes) await keeper.poll(node, signal);
      return [keeper.current()?.final?.number, keeper.getStallReason() !== undefined];
    };
    keeper.deliver(delivered(19_900, head).map(timed));
    assert.deepEqual(await ask(), [undefined, false]);
    [head, finalized] = [28_000, 24_400];
    keeper.deliver(delivered(20_001, head).map(timed));
    assert.deepEqual(await ask(), [24_400, false]);
    // A day of blocks was skipped.
    [head, finalized] = [400_000, 396_400];
    keeper.deliver(delivered(399_900, head).map(timed));
    assert.deepEqual(await ask(), [28_000, false]);
    head = 415_000;
    keeper.deliver(delivered(414_900, head).map(timed));
    assert.deepEqual(await ask(), [28_000, true]);
  });

  it("stall at once if an endpoint has no finalized block or serves another chain", async () => {
    const other = source(() => 5_000, 1);
    for (const odd of [other, { ...source(() => 5_000), finalized: async () => undefined }]) {
      const { keeper } = make({ mode: "finalized" });
      keeper.deliver(delivered(4_996, 5_000));
      const nodes = [source(() => 5_000), odd];
      for (let round = 0; round < 5; round += 1) for (const node of nodes) await keeper.poll(node, signal);
      assert.match(keeper.getStallReason() ?? "", /fewer than 2 endpoints/);
    }
  });

  it("move back with a rollback, and raise an alarm if final blocks are removed", async () => {
    const { keeper, logger } = make();
    keeper.deliver(delivered(1, 10));
    for (const each of [source(() => 10), source(() => 10)]) await keeper.poll(each, signal);
    keeper.deliver(delivered(8, 9, 1), 7);
    assert.equal(keeper.current()?.head.number, 9);
    assert.equal(keeper.current()?.final?.number, 6);
    keeper.deliver([], 3);
    assert.equal(keeper.current()?.final, undefined);
    assert.equal(logger.entries.at(-1)?.event, "finality_violated");
  });
});
