import { resolve } from "node:path";
import { type Browser, type BrowserContext, test as base, expect, type Fixtures } from "@playwright/test";
import { type Chain, controlChain } from "./chain.ts";
import { addDelays, SEED } from "./delays.ts";
import { connectToMarket, type JobMarket, START_TIMEOUT_MS, startWebMarket, type WebMarket } from "./local-market.ts";
import {
  closeContext,
  collectProblems,
  contextOptions,
  createVisitor,
  type Visitor,
  type VisitorOptions,
} from "./visitor.ts";

export { expect };

/** Opens a new browser profile. */
export type Visit = (options?: VisitorOptions) => Promise<Visitor>;

export type TestFixtures = {
  /** Whether the visitors' storage, RPC calls and wallets are delayed at random. */
  hasDelays: boolean;
  /** Visitors leave when the test ends. Anything unexpected on their consoles fails it. */
  visit: Visit;
  /** Mining and fees go back to normal when the test ends. */
  chain: Chain;
};

type WorkerFixtures = {
  /** Shared by a worker's tests, one at a time. Each test uses its own accounts, jobs and people. */
  market: WebMarket;
};

type Dependencies = { browser: Browser; market: JobMarket };

/** The fixtures that work with any market. */
export const testFixtures: Pick<Fixtures<TestFixtures, object, object, Dependencies>, keyof TestFixtures> = {
  hasDelays: [false, { option: true }],

  // Depends on `chain` so that no page can pause mining after it was restored.
  async visit({ browser, market, chain: _, hasDelays }, use, testInfo) {
    const contexts: BrowserContext[] = [];
    const problems: string[] = [];
    await use(async (options = {}) => {
      const context = await browser.newContext(contextOptions(market, options));
      contexts.push(context);
      collectProblems(context, problems, options.expectsConsole);
      if (hasDelays) await addDelays(context, market.rpc, `${testInfo.title} ${contexts.length}`);
      return await createVisitor(context, market, options);
    });
    await Promise.all(contexts.map(closeContext));

    const hasFailed = testInfo.status !== "passed" || problems.length > 0;
    if (hasDelays && hasFailed) testInfo.errors.push({ message: `To repeat this test's delays, set SEED=${SEED}.` });
    expect(problems, "errors and warnings on the console").toStrictEqual([]);
  },

  async chain({ market }, use) {
    const chain = controlChain(market);
    await use(chain);
    await chain.restore();
  },
};

/** Playwright's `test`, with a local market and visitors. */
export const test = base
  .extend<object, WorkerFixtures>({
    market: [
      // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern
      async ({}, use) => {
        const running = process.env.QUORATE_WEB_MARKET;
        if (running) return await use(connectToMarket(resolve(running)));
        await using market = await startWebMarket();
        await use(market);
      },
      { scope: "worker", timeout: 2 * START_TIMEOUT_MS },
    ],
  })
  .extend<TestFixtures>(testFixtures);
