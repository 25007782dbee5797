import { resolve } from "node:path";
import { type BrowserContext, test as base, expect } from "@playwright/test";
import { type Chain, controlChain } from "./chain.ts";
import { connectToMarket, START_TIMEOUT_MS, startWebMarket, type WebMarket } from "./local-market.ts";
import { type SampleJobs, type SampleQuestions, seedSampleJobs, seedSampleQuestions } from "./samples.ts";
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

type TestFixtures = {
  /** Visitors leave when the test ends. Anything unexpected on their consoles fails it. */
  visit: Visit;
  /** Mining and fees go back to normal when the test ends. */
  chain: Chain;
};

type WorkerFixtures = {
  /** Shared by a worker's tests, one at a time. Each test uses its own accounts, jobs and people. */
  market: WebMarket;
  /** For tests that only look. */
  sampleJobs: SampleJobs;
  /** For tests that only look. */
  sampleQuestions: SampleQuestions;
};

/** Playwright's `test`, with a local market and visitors. */
export const test = base.extend<TestFixtures, WorkerFixtures>({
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
  sampleJobs: [async ({ market }, use) => use(await seedSampleJobs(market)), { scope: "worker" }],
  sampleQuestions: [async ({ market }, use) => use(await seedSampleQuestions(market)), { scope: "worker" }],

  // Depends on `chain` so that no page can pause mining after it was restored.
  async visit({ browser, market, chain: _ }, use) {
    const contexts: BrowserContext[] = [];
    const problems: string[] = [];
    await use(async (options = {}) => {
      const context = await browser.newContext(contextOptions(market, options));
      contexts.push(context);
      collectProblems(context, problems, options.expectsConsole);
      return await createVisitor(context, market, options);
    });
    await Promise.all(contexts.map(closeContext));
    expect(problems, "errors and warnings on the console").toStrictEqual([]);
  },

  async chain({ market }, use) {
    const chain = controlChain(market);
    await use(chain);
    await chain.restore();
  },
});
