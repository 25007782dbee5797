import assert from "node:assert/strict";
import { expect, test } from "./fixtures.ts";

test("a list is drawn once, even if the page is reloaded before a block has its transaction", async ({
  visit,
  market,
  chain,
}) => {
  const visitor = await visit({ wallet: "funded" });
  const { page, account } = visitor;
  assert.ok(account !== undefined);
  const count = (blockTag: "latest" | "pending"): Promise<number> =>
    market.client.getTransactionCount({ address: account, blockTag });

  await visitor.open("#/request?program=draw");
  await visitor.connect();
  const list = { name: "list.csv", mimeType: "text/csv", buffer: Buffer.from("name\nAda\nBen\nChloe\nDev\n") };
  await page.locator("input[type=file]").first().setInputFiles(list);
  const winners = page.getByRole("textbox", { name: "Winners" });
  await winners.fill("2");
  await expect(page.getByText("This is a trial.")).toBeVisible();
  await page.getByRole("textbox", { name: "Name of the draw" }).fill("May raffle");
  const before = await count("latest");
  const fix = page.getByRole("button", { name: "Lock the list and draw", disabled: false });
  await chain.pause();
  await fix.click();
  await expect.poll(() => count("pending")).toBeGreaterThan(before);
  await page.reload();
  expect(await count("latest"), "no block has it").toBe(before);
  await fix.click();
  await expect(page.getByText("Locking the list")).toBeVisible();
  await chain.resume();
  await expect(page.getByText(/^Round \d+ of the test beacon decided\.$/)).toBeVisible();
  await expect(page.getByText("Your account has used the name “May raffle”")).toBeVisible();
  expect(await count("pending")).toBe(before + 1);
  await expect(winners).toBeDisabled();
  await expect(page.getByRole("region", { name: "Result: winners" })).toBeVisible();
  await expect(page.getByText("This is a trial.")).toHaveCount(0);
  await expect(page.getByText("It buys the certificate that others can check.")).toBeVisible();
});
