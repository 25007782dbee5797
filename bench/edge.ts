// `npm run bench -- edge`: what an agent on a metered link uses while idle, and for a job that goes to others.
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { type Agent, runAgent } from "@quorate/agent/internal";
import { chainOf } from "@quorate/chain/internal";
import { systemClock, unixSeconds } from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import { keyAccountFrom } from "@quorate/service/internal";
import { until } from "@quorate/testkit";
import { signProfile } from "@quorate/wire/internal";
import { generatePrivateKey } from "viem/accounts";
import { testSandbox } from "../test/integration/agent/in-process.ts";
import { type TestJob, TestMarket, type TestProvider } from "../test/integration/agent/market.ts";
import { isSmoke, pickSize, readBenchOptions } from "./lib/options.ts";
import { type Meter, startMeter } from "./lib/traffic.ts";

const MINUTE_MS = 60_000;
const MONTH_MS = 30 * 86_400_000;
/** Until the agent has made its first idle poll. */
const SETTLE_MS = pickSize(10_000, 0);
/** A requester gathers offers and pays in about this time. */
const OPENING_MS = pickSize(6_000, 0);
/** An agent polls more often in its first minutes. */
const WARM_UP_MS = pickSize(6.5 * MINUTE_MS, 0);
const WINDOWS = { commitWindow: 1_080, revealWindow: 660 };

const { chainId, confirmations, depth } = chainOf("optimism-sepolia") ?? assert.fail();

/** Starts an agent with its own key, two endpoints that must agree, and the chain's usual waits. */
async function startAgent(
  stack: AsyncDisposableStack,
  market: TestMarket,
  { account: owner }: TestProvider,
  urls: { readonly rpcUrls: readonly string[]; readonly relays: readonly string[] },
): Promise<Agent> {
  const account = keyAccountFrom(generatePrivateKey());
  await market.fund(account.address);
  await market.send(owner, "authorize", [account.address, market.token, 10_000_000n, 5, 2 ** 39]);

  const createdAt = unixSeconds(systemClock);
  const body = { name: "Edge", agents: [account.address], engines, endpoints: urls.relays };
  const config = {
    ...market.domain,
    ...urls,
    provider: owner.address,
    dataDir: join(market.dir, "edge"),
    policy: market.policy({ confirmations, finality: { depth } }),
    profile: await signProfile({ body, createdAt, expiry: createdAt + 86_400 }, owner, market.domain),
  };

  const stop = new AbortController();
  const ready = Promise.withResolvers<Agent>();
  const running = runAgent(config, stop.signal, { account, sandbox: testSandbox, onReady: ready.resolve });
  running.catch(ready.reject);
  stack.defer(() => {
    stop.abort();
    return running;
  });
  return ready.promise;
}

/** Opens a job after the agent has offered, and waits until the agent has seen its panel. */
async function hire(market: TestMarket, agent: Agent, others: TestProvider[], own?: TestProvider): Promise<TestJob> {
  const job = await market.request(WINDOWS);
  await until(() => agent.status().jobs.offered === 1, { timeoutMs: MINUTE_MS, everyMs: 200, what: "an offer" });
  for (const other of others) await market.offerByHand(job, other);
  await wait(OPENING_MS);

  await market.open(job, own === undefined ? others : [own, ...others.slice(1)]);
  await until(() => agent.status().jobs.offered === 0, { timeoutMs: 5 * MINUTE_MS, everyMs: 200, what: "the panel" });
  return job;
}

function takeSum(meters: readonly Meter[], unit: "bytes" | "calls"): number {
  return meters.reduce((sum, meter) => sum + meter.take()[unit], 0);
}

const { json, minutes } = readBenchOptions("usage: npm run bench -- edge [--minutes <idle time>] [--json]", {
  json: { type: "boolean" },
  minutes: { type: "string", default: isSmoke ? "0.1" : "120" },
});
const idleMs = Number(minutes) * MINUTE_MS;
assert.ok(idleMs > 0, "--minutes takes a positive number.");

await using stack = new AsyncDisposableStack();
const market = stack.use(await TestMarket.start(undefined, chainId));
const own = await market.provider();
const others = await Promise.all([0, 1, 2].map(() => market.provider()));
await market.anvil.mine(2 * depth);
await market.anvil.rpc("evm_setIntervalMining", 2);

const endpoints = [stack.use(await startMeter(market.anvil.url)), stack.use(await startMeter(market.anvil.url))];
const relay = stack.use(await startMeter(market.relayUrl));
const agent = await startAgent(stack, market, own, { rpcUrls: endpoints.map(({ url }) => url), relays: [relay.url] });
const warmedUp = wait(WARM_UP_MS);
await wait(SETTLE_MS);

takeSum(endpoints, "calls");
await hire(market, agent, others);
await wait(SETTLE_MS);
const unhiredJobCalls = takeSum(endpoints, "calls");
console.error(`A job that went to others took ${unhiredJobCalls} calls.`);

await warmedUp;
takeSum([...endpoints, relay], "bytes");
await wait(idleMs);
const getMonthlyMb = (meters: readonly Meter[]): number =>
  Math.round((takeSum(meters, "bytes") * MONTH_MS) / idleMs / 1e6);
const idleMonthMb = { rpc: getMonthlyMb(endpoints), perRelay: getMonthlyMb([relay]) };

// None of those savings may cost it a job.
const { jobId } = await hire(market, agent, others, own);
const hasCommitted = async () => (await market.relays.list(jobId)).some(({ kind }) => kind === "commitment");
await until(hasCommitted, { timeoutMs: 5 * MINUTE_MS, everyMs: 1_000, what: "its commitment" });

const edge = { unhiredJobCalls, idleMonthMb };
console.log(json ? JSON.stringify({ edge }) : edge);
