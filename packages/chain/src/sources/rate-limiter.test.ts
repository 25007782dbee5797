import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { startRpcNode } from "@quorate/testkit";
import { createRateLimiter } from "./rate-limiter.ts";
import { viemBlockSource } from "./viem-source.ts";

const inBatch = { status: 200, error: { code: -32_600, message: "too many requests in the batch" } };

for (const [name, most] of [
  ["ten calls in a request", 10],
  ["no lists of calls at all", undefined],
] as const) {
  test(`gets every response from an endpoint that takes ${name}, without probing its limit each time`, async (t) => {
    let refusals = 0;
    const node = await startRpcNode({ eth_chainId: () => "0x1" }, undefined, (calls) => {
      if (calls === undefined || calls <= (most ?? 0)) return undefined;
      refusals += 1;
      return inBatch;
    });
    t.after(() => node.close());
    const source = viemBlockSource(node.url);
    for (let round = 0; round < 5; round += 1) {
      const answers = await Promise.all(Array.from({ length: 100 }, () => source.chainId()));
      assert.deepEqual(new Set(answers), new Set([1]));
    }
    assert.ok(refusals > 0 && refusals <= 12, `${refusals} refusals`);
  });
}

for (const perSecond of [5, 15, 100]) {
  test(`uses at least half of a limit of ${perSecond} calls a second, with few refusals`, async () => {
    let now = 0;
    let refusals = 0;
    const seen: number[] = [];
    const limiter = createRateLimiter(
      {},
      {},
      async (ms) => {
        now += ms;
      },
      () => now,
    );
    const call = async (): Promise<void> => {
      seen.push(now);
      if (seen.filter((at) => at > now - 1_000).length <= perSecond) return;
      refusals += 1;
      throw Object.assign(new Error("HTTP request failed."), { status: 429 });
    };
    const calls = perSecond * 60;
    await Promise.all(Array.from({ length: calls }, () => limiter.take(call)));
    assert.ok(now <= 120_000, `${calls} calls took ${now} ms`);
    // The first hundred are sent immediately.
    assert.ok(refusals < 100 + calls / 5, `${refusals} refusals`);
  });
}

test("honors Retry-After", async () => {
  const waits: number[] = [];
  const now = (): number => waits.reduce((sum, ms) => sum + ms, 0);
  const limiter = createRateLimiter({}, {}, async (ms) => void waits.push(ms), now);
  let isOver = false;
  const refusal = { name: "HttpRequestError", status: 429, headers: new Headers({ "retry-after": "7" }) };
  await limiter.take(async () => {
    if (!isOver) {
      isOver = true;
      throw Object.assign(new Error("HTTP request failed."), refusal);
    }
  });
  assert.equal(waits[0], 7_000);
});

test("tries an endpoint that is down once, and still batches calls when it's back", async (t) => {
  const lists: number[] = [];
  let isDown = true;
  const server = createServer(async (request, response) => {
    let text = "";
    for await (const chunk of request) text += chunk;
    const calls = [JSON.parse(text) as { id: number }].flat();
    lists.push(calls.length);
    if (isDown) response.destroy();
    else response.end(JSON.stringify(calls.map(({ id }) => ({ jsonrpc: "2.0", id, result: "0x1" }))));
  }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const source = viemBlockSource(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await assert.rejects(Promise.resolve(source.chainId()), /HTTP request failed/);
  isDown = false;
  await Promise.all(Array.from({ length: 100 }, () => source.chainId()));
  assert.deepEqual(lists, [1, 100]);
});

test("doesn't mistake a single call's error for a batch limit", async (t) => {
  const node = await startRpcNode({
    eth_chainId: () => {
      throw new Error("query exceeds max block range 3");
    },
  });
  t.after(() => node.close());
  await assert.rejects(Promise.resolve(viemBlockSource(node.url).chainId()), /block range/);
  assert.equal(node.asked.length, 1);
});

/** Replays a follower's catch-up in simulated time. Returns the share of the plan's rate that it used. */
async function shareOfPlan(credits: number, header: number, search: number, retryAfter: string): Promise<number> {
  let now = 0;
  const timers: { readonly at: number; readonly end: () => void }[] = [];
  const wait = (ms: number): Promise<void> => new Promise((end) => timers.push({ at: now + ms, end }));
  const limiter = createRateLimiter({}, {}, wait, () => now);
  let second = { since: 0, spent: 0 };
  let used = 0;
  const call = async (cost: number): Promise<void> => {
    if (now - second.since >= 1_000) second = { since: now, spent: 0 };
    const isTaken = second.spent + cost <= credits;
    if (isTaken) [second.spent, used] = [second.spent + cost, used + cost];
    await wait(30);
    const refusal = { name: "HttpRequestError", status: 429, headers: new Headers({ "retry-after": retryAfter }) };
    if (!isTaken) throw Object.assign(new Error("HTTP request failed."), refusal);
  };
  const many = (length: number, isSearch: boolean): Promise<unknown> =>
    Promise.all(Array.from({ length }, () => limiter.take(() => call(isSearch ? search : header), { isSearch })));
  let isDone = false;
  const work = async (): Promise<void> => {
    for (let round = 0; round < 10; round += 1) {
      await many(10, true);
      await many(32, false);
    }
  };
  const working = work().finally(() => {
    isDone = true;
  });
  while (!isDone) {
    const next = timers.sort((a, b) => a.at - b.at).shift();
    now = next?.at ?? now;
    next?.end();
    await new Promise(setImmediate);
  }
  await working;
  return used / ((credits * now) / 1_000);
}

test("uses at least half of an unknown rate limit, even if a log query costs three calls", async () => {
  const shares = [
    await shareOfPlan(500, 80, 255, "1"),
    await shareOfPlan(500, 20, 60, "1"),
    await shareOfPlan(15, 1, 1, "1"),
    await shareOfPlan(20, 1, 1, "2"),
  ];
  assert.ok(Math.min(...shares) >= 0.5, shares.join());
});
