import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { utf8, Verdict } from "@quorate/core/internal";
import { getFirstPanelPolicy } from "../../../packages/cli/src/provider/panel.ts";
import { startLocalAgent, testSandbox } from "./in-process.ts";
import { TestMarket } from "./market.ts";

const wrongSandbox: typeof testSandbox = {
  ...testSandbox,
  async run(...args) {
    const result = await testSandbox.run(...args);
    return result.kind === "ok" ? { ...result, output: utf8("43") } : result;
  },
};

describe("a newcomer with the policy of provider setup", () => {
  let market: TestMarket;
  before(async () => {
    market = await TestMarket.start();
  });
  after(() => market[Symbol.asyncDispose]());

  /** Runs a job on the newcomer and two colluding strangers, and returns what the newcomer got. */
  async function runNextToStrangers(network: { readonly hasFounders: boolean }) {
    const newcomer = await market.provider();
    const founders = await Promise.all([0, 1].map(() => market.provider()));
    const panel = await Promise.all([0, 1].map(() => market.provider()));
    const foundingProviders = network.hasFounders
      ? founders.map(({ account }, n) => ({ provider: account.address, name: `Founder ${n}` }))
      : [];
    const carrying = { mode: "rotate", patienceSeconds: 2 };
    await using stack = new AsyncDisposableStack();
    for (const provider of [newcomer, ...panel]) {
      const isStranger = provider !== newcomer;
      const options = isStranger
        ? { sandbox: wrongSandbox, policy: { carrying } }
        : { policy: { carrying, panel: getFirstPanelPolicy({ foundingProviders }, provider.account.address) } };
      stack.use(startLocalAgent(market, provider, options));
    }
    const job = await market.request();
    await market.open(job, [newcomer, ...panel]);
    const { settled } = await market.settled(job.jobId);
    return { verdict: settled.results[0]?.verdict, ...(await market.balance(newcomer.account.address)) };
  }

  it("declines a job where strangers could outvote it, and keeps its bond", async () => {
    const { verdict, free, locked } = await runNextToStrangers({ hasFounders: true });
    assert.deepEqual([verdict, locked], [Verdict.Declined, 0n]);
    assert.ok(free >= 100_000_000n, String(free));
  });

  it("is convicted by the same strangers if the network names no founders", async () => {
    assert.equal((await runNextToStrangers({ hasFounders: false })).verdict, Verdict.Fault);
  });
});
