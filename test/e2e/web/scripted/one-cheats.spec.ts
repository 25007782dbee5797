import { checkPage } from "../support/looks.ts";
import { seedRequester } from "../support/seed.ts";
import { expect, test } from "./fixtures.ts";

test("without a wallet, the home page shows a cheat being outvoted", async ({ visit }) => {
  const { page, open } = await visit({ hasTouch: true });
  await page.setViewportSize({ width: 390, height: 664 });
  await open("#/");

  const button = page.getByRole("button", { name: "Let one provider cheat" });
  await expect(button).toBeInViewport({ ratio: 1 });
  const [sandbox] = await Promise.all([page.waitForEvent("worker"), button.click()]);
  expect(sandbox.url()).toContain("run.worker");

  const demonstration = page.getByRole("region", { name: "Demonstration" });
  await expect(demonstration).toContainText("2 of 3 providers agreed");
  await expect(demonstration.getByRole("listitem")).toHaveText([
    "Provider 1: East wins with 265.Agreed. Gets 0.10 tUSD.",
    "Provider 2: East wins with 265.Agreed. Gets 0.10 tUSD.",
    "Provider 3: North wins with 275.Gave a different answer. Gets nothing. Its bond, a deposit of 0.10 tUSD, is put on hold.",
  ]);
  await expect(demonstration).toBeInViewport({ ratio: 1 });
  await checkPage(page, "home-cheat");
});

test.describe("with one liar", () => {
  test.use({ liarCount: 1 });

  test("the list of jobs shows that two of three agreed", async ({ visit, market }) => {
    const jobId = await (await seedRequester(market)).settleJob();
    const { page, open } = await visit({ size: "phone" });

    await open(`#/jobs?id=${jobId}`);
    await expect(page.getByRole("main").getByText("2 of 3 agreed")).toBeVisible();
  });
});
