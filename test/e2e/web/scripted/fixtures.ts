import { test as base } from "@playwright/test";
import { type TestFixtures, testFixtures } from "../support/fixtures.ts";
import { type ScriptedMarket, startScriptedMarket } from "../support/scripted-market.ts";

export { expect, type Visit } from "../support/fixtures.ts";

type ScriptedFixtures = {
  /** How many of the cheapest providers agree on a wrong result. */
  liarCount: number;
  /** The providers serve each test's jobs, and the chain is reverted after it. */
  serving: undefined;
};

/** Playwright's `test`, with a scripted market and visitors whose storage, RPC calls and wallets are delayed. */
export const test = base
  .extend<object, { market: ScriptedMarket }>({
    market: [
      // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern
      async ({}, use) => {
        await using market = await startScriptedMarket();
        await use(market);
      },
      { scope: "worker" },
    ],
  })
  .extend<TestFixtures>(testFixtures)
  .extend<ScriptedFixtures>({
    hasDelays: true,
    liarCount: [0, { option: true }],
    serving: [
      async ({ market, liarCount }, use) => {
        await using _ = await market.serve(liarCount);
        await use(undefined);
      },
      { auto: true },
    ],
  });
