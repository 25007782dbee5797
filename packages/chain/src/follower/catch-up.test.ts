import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { pause } from "@quorate/core/internal";
import { memoryStore } from "../memory-store.ts";
import { viemBlockSource } from "../sources/viem-source.ts";
import { filter } from "../testing/fake-chain.ts";
import { RpcChain } from "../testing/rpc-chain.ts";
import { createFollower } from "./follower.ts";

/** Alchemy's free plan. */
const PLAN = { credits: 5_000, windowMs: 10_000, search: 60, other: 20, blocks: 10 } as const;
const OLD_BLOCKS = 2_000;
const chain = new RpcChain(31_337);
chain.mine(OLD_BLOCKS, 200);

/** Catches up in simulated time. Returns when each batch was delivered, in seconds. */
async function catchUp(t: TestContext, options: { latencyMs: number; retryAfter?: string; sparse?: boolean }) {
  const { latencyMs, retryAfter, sparse = true } = options;
  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 0 });
  t.mock.method(performance, "now", () => Date.now());
  let spent: { readonly at: number; readonly credits: number }[] = [];
  const request = async (call: { method: string; params?: unknown }): Promise<unknown> => {
    const credits: number = call.method === "eth_getLogs" ? PLAN.search : PLAN.other;
    spent = spent.filter(({ at }) => Date.now() - at < PLAN.windowMs);
    const isRefused = spent.reduce((sum, each) => sum + each.credits, credits) > PLAN.credits;
    if (!isRefused) spent.push({ at: Date.now(), credits });
    await pause(latencyMs);
    const headers = new Headers(retryAfter === undefined ? {} : { "retry-after": retryAfter });
    if (isRefused) throw Object.assign(new Error("HTTP request failed."), { status: 429, headers });
    const [{ fromBlock = "0", toBlock = "0" } = {}] = call.params as Record<string, string>[];
    if (Number(toBlock) - Number(fromBlock) >= PLAN.blocks)
      throw Object.assign(new Error("You can make eth_getLogs requests with up to a 10 block range."), {
        code: -32_600,
      });
    return await chain.request(call);
  };
  const times: number[] = [];
  const follower = createFollower<undefined>({
    sources: [viemBlockSource({ request }, { verifyHeaders: "off" })],
    store: memoryStore(),
    filter,
    chainId: chain.chainId,
    fromBlock: 1,
    sparse,
    random: () => 0.5,
    onBatch: () => void times.push(Date.now() / 1_000),
  });
  const stop = new AbortController();
  const running = follower.run(stop.signal);
  while (follower.status().cursor?.number !== OLD_BLOCKS && Date.now() < 300_000) {
    await new Promise(setImmediate);
    t.mock.timers.tick(10);
  }
  stop.abort();
  await running;
  assert.equal(follower.status().cursor?.number, OLD_BLOCKS);
  return { tookS: times.at(-1) ?? 0, longestGapS: Math.max(...times.map((at, index) => at - (times[index - 1] ?? 0))) };
}

const searchesS = ((OLD_BLOCKS / PLAN.blocks) * PLAN.search * PLAN.windowMs) / PLAN.credits / 1_000;

for (const options of [{ latencyMs: 10 }, { latencyMs: 150 }, { latencyMs: 30, retryAfter: "3" }]) {
  test(`uses half of a rolling-window plan, and delivers as it goes: ${JSON.stringify(options)}`, async (t) => {
    const { tookS, longestGapS } = await catchUp(t, options);
    t.diagnostic(`${tookS} s, longest gap ${longestGapS} s`);
    assert.ok(tookS <= 2 * searchesS && longestGapS <= 15);
  });
}

test("does so too when it reads every header", async (t) => {
  const { tookS, longestGapS } = await catchUp(t, { latencyMs: 30, sparse: false });
  const headersS = (OLD_BLOCKS * PLAN.other * PLAN.windowMs) / PLAN.credits / 1_000;
  t.diagnostic(`${tookS} s, longest gap ${longestGapS} s`);
  assert.ok(tookS <= 2 * (searchesS + headersS) && longestGapS <= 30);
});
