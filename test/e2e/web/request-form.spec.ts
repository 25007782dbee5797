// A press on "Next: the price" isn't forgotten while the form is still getting ready.
import type { Page } from "@playwright/test";
import { expect, test } from "./support/fixtures.ts";
import { holdRequests } from "./support/network.ts";

const next = (page: Page) => page.getByRole("button", { name: "Next: the price" });
const priceStep = (page: Page) => page.getByRole("region", { name: "Price and providers" });

test("a press while an example is loading leads to the price", async ({ visit }) => {
  const { page, open } = await visit();
  const release = await holdRequests(page, (request) => request.url().endsWith(".csv"));
  await open("#/request");
  await page.getByRole("button", { name: "Examples with public data" }).click();
  await page.getByRole("button", { name: "Risk and return of five stocks" }).click();
  await next(page).click();
  release();
  await expect(priceStep(page)).toBeVisible();
});

test("a press while a table of inputs is being read starts the trial run, and leads to the price", async ({
  visit,
}) => {
  const { page, open } = await visit();
  const release = await holdRequests(page, (request) => request.url().includes("/readTasks"));
  await open("#/request");
  await page
    .locator("input[type=file]")
    .first()
    .setInputFiles([
      { name: "rates.csv", mimeType: "text/csv", buffer: Buffer.from("rate\n1\n2\n") },
      { name: "echo.js", mimeType: "text/plain", buffer: Buffer.from("export default ({ args }) => args[0];") },
    ]);
  await page.getByRole("button", { name: "Run it for each line or file" }).click();
  await page.getByText("For each line of a table").click();
  await page.getByRole("button", { name: "rates.csv", exact: true }).click();
  await next(page).click();
  await expect(page.getByText("The price comes once the program has run here")).toBeVisible();
  release();
  await expect(priceStep(page)).toBeVisible();
});
