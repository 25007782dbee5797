// The installed package with a public chain's defaults, in real time. QUORATE_TEST_PRESET names another chain.

import assert from "node:assert/strict";
import { test } from "node:test";
import { chainOf } from "@quorate/chain/internal";
import { checkEarnings, runAsNewcomer, runBackend } from "./defaults.ts";
import { runDraw } from "./draw.ts";
import { runAnnouncedJob, runBatch } from "./jobs.ts";
import { launchMarket } from "./market.ts";
import { deliverOrders } from "./orders.ts";
import { readNarrowEndpoint, rewardHolders } from "./origins.ts";
import { replaceAndRecoverKey } from "./subject.ts";

const name = process.env.QUORATE_TEST_PRESET ?? "optimism-sepolia";
const preset = chainOf(name) ?? assert.fail(`There's no preset "${name}".`);

test(`a market of three providers on ${preset.title}`, { concurrency: true }, async (t) => {
  const names = [
    "job",
    "batch",
    "draw",
    "order",
    "sponsor",
    "employer",
    "laptop",
    "desktop",
    "lender",
    "newcomer",
    "backend",
  ] as const;
  const market = await launchMarket(t, preset, names);

  // Scenarios mostly wait for blocks, so they run side by side.
  const job = t.test("a job meets its announced rules, and is shown as printed", () => runAnnouncedJob(market));
  await Promise.all([
    job,
    t.test("a batch of two jobs gives every task's result as printed", () => runBatch(market)),
    t.test("a newcomer runs a script with no option, and --yes has a cap", () => runAsNewcomer(market)),
    t.test("a backend cancels requests, and its simultaneous calls pay once each", () => runBackend(market)),
    t.test("drand decides a draw, no spare is awaited, and only its announcement matches", () => runDraw(market)),
    t.test("orders survive an absent provider, keepers are repaid, and a funder withdraws", () =>
      deliverOrders({ ...market, node: market.chain.anvil, token: market.chain.token }),
    ),
    t.test("holders are rewarded only by a token's whole history", () => rewardHolders(market)),
    t.test("a person replaces their key, and only the new one recovers their record", () =>
      replaceAndRecoverKey(market),
    ),
    t.test("an origin is read from an endpoint that refuses wide ranges with HTTP 413", async () => {
      await job;
      await readNarrowEndpoint(market);
    }),
  ]);

  await t.test("every provider earned more than its gas", () => checkEarnings(market));

  await t.test("no agent logged an error", () => {
    const lines = market.agents.flatMap((agent) => agent.log().split("\n"));
    assert.deepEqual(
      lines.filter((line) => line.includes('"level":"error"')),
      [],
    );
  });
});
