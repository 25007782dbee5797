import type { JobMarket } from "../support/local-market.ts";
import { seedRequester } from "../support/seed.ts";
import type { Visitor } from "../support/visitor.ts";
import { expect, test, type Visit } from "./fixtures.ts";

test("older history comes from an index that matches the chain, and from no other", async ({
  visit,
  market,
  chain,
}) => {
  const jobId = await (await seedRequester(market)).settleJob();
  // The job falls out of the blocks that a visit reads. No more follow, or a slow reload would be far behind too.
  await chain.pause();
  await chain.mine(FIRST_VISIT_BLOCKS + 1);
  const honest = await visitWithIndex(visit, market, (answer) => answer);
  const { page } = honest.visitor;
  const job = `a[href="#/jobs/${jobId}"]`;
  await expect(
    page.getByText(/Up to block \d+: from the index at localhost:\d+, compared with the chain in \d+ places?\./),
  ).toBeVisible();
  await expect(page.locator(job)).toBeVisible();
  // Read up to the head: a visit that is far behind asks again.
  await expect(page.getByText(/Block \d+,/)).toBeVisible();
  const asked = honest.asked();
  expect(asked).toBeGreaterThan(0);
  await page.reload();
  await expect(page.getByText(/from the index at localhost/)).toBeVisible();
  await expect(page.locator(job)).toBeVisible();
  expect(honest.asked(), "what was taken over is not asked for again").toBe(asked);
  await page.getByRole("button", { name: "Read it from the chain" }).click();
  await expect(page.getByText(/from the index at localhost/)).toHaveCount(0);
  await expect(page.locator(job)).toBeVisible();
  expect(honest.asked()).toBe(asked);
  await honest.visitor.leave();

  const lying = await visitWithIndex(visit, market, () => []);
  const other = lying.visitor.page;
  await expect(other.getByText("The index for older history isn't used.")).toBeVisible();
  await expect(other.getByText(/it reports different events than your RPC endpoints/)).toBeVisible();
  await expect(other.getByText(/Read since block \d+; the market began at block \d+\./)).toBeVisible();
  await other.getByRole("button", { name: "Read all of it" }).click();
  await expect(other.locator(job)).toBeVisible();
  await expect(other.getByText("The index for older history isn't used.")).toHaveCount(0);
});

/** Blocks that a visit reads by itself. */
const FIRST_VISIT_BLOCKS = 5;

type Call = { readonly id: number; readonly method: string };
type Answer = { readonly id: number; readonly result?: unknown };

/** Somebody whose app knows an index: the local chain itself by another name, whose answers for logs are changed. */
async function visitWithIndex(
  visit: Visit,
  market: JobMarket,
  tell: (logs: unknown) => unknown,
): Promise<{ readonly visitor: Visitor; readonly asked: () => number }> {
  const { network } = market;
  const index = new URL(network.rpc[0] as string);
  index.hostname = "localhost";
  let asked = 0;
  const visitor = await visit();
  const networks = [{ ...network, firstVisitBlocks: FIRST_VISIT_BLOCKS, index: index.href }];
  await visitor.context.route("**/config.json", (route) => route.fulfill({ json: { version: 1, networks } }));
  await visitor.context.route(`${index.href}**`, async (route) => {
    const calls = [route.request().postDataJSON() as Call | readonly Call[]].flat();
    asked += calls.length;
    const response = await route.fetch();
    const body = (await response.json()) as Answer | readonly Answer[];
    const changed = [body].flat().map((answer) => {
      const isLogs = calls.some(({ id, method }) => id === answer.id && method === "eth_getLogs");
      return isLogs ? { ...answer, result: tell(answer.result) } : answer;
    });
    await route.fulfill({ response, json: Array.isArray(body) ? changed : changed[0] });
  });
  await visitor.open("#/jobs?status=accepted");
  return { visitor, asked: () => asked };
}
