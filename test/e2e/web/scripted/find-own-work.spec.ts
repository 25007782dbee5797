import { readFileSync } from "node:fs";
import type { Hex } from "viem";
import { fillBatch } from "../support/batch-form.ts";
import { checkPage } from "../support/looks.ts";
import { getPayButton } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

test("a batch's jobs lead to its table, are found by the search, and count as the wallet's anywhere", async ({
  visit,
}) => {
  const visitor = await visit({ wallet: "funded" });
  const { page } = visitor;
  const search = async (text: string): Promise<void> => {
    await page.getByRole("searchbox").fill(text);
    await page.getByRole("searchbox").press("Enter");
  };

  await visitor.open("#/request");
  await visitor.connect();
  await fillBatch(page, "analysis.js");
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await getPayButton(page).click();
  const words = await page.getByText("What was left is back in your wallet.").textContent();
  const [, paid = ""] = /You paid ([\d.]+)\stUSD/.exec(words ?? "") ?? [];
  const table = new URL(page.url()).hash;

  await visitor.open("#/jobs?mine=yes");
  const links = page.getByRole("region", { name: "Jobs", exact: true }).getByRole("link", { name: /^analysis\.js/ });
  await expect(links).toHaveCount(2);
  await expect(links.first()).toHaveAttribute("href", table);

  await search("dune data");
  await expect(page.getByRole("main").getByRole("link", { name: "Dune Data" })).toBeVisible();
  await search("params analysis");
  await expect(links).toHaveCount(2);
  await checkPage(page, "search-by-name");

  const jobId = (await links.first().getAttribute("title")) as Hex;
  await search(`${jobId.slice(0, 6)}…${jobId.slice(-4)}`);
  await expect(links).toHaveCount(1);
  await search(`https://other.example/#/jobs/${jobId}`);
  await expect(page.getByRole("link", { name: "See the results" })).toHaveAttribute("href", table);
  await checkPage(page, "job-of-batch");
  await visitor.leave();

  const elsewhere = await visit({ wallet: { privateKey: visitor.privateKey as Hex }, dollars: 0 });
  await elsewhere.open("#/account");
  await elsewhere.connect();
  await expect(elsewhere.page.getByText("Spent so far").locator("+ *")).toHaveText(`${paid} tUSD`);
  const [download] = await Promise.all([
    elsewhere.page.waitForEvent("download"),
    elsewhere.page.getByRole("button", { name: "Export as CSV" }).click(),
  ]);
  expect(readFileSync(await download.path(), "utf8")).toContain(`payment,job,${jobId}`);

  await elsewhere.open("#/jobs?mine=yes");
  await expect(elsewhere.page.getByRole("region", { name: "Jobs", exact: true }).getByText("You")).toHaveCount(2);
});
