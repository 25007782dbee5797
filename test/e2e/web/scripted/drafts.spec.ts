// Unsent forms on a slow or full disk.
import type { Page } from "@playwright/test";
import { file } from "../support/batch-form.ts";
import { failWritesOf, reloadTooEarly, reloadWhenSaved } from "../support/drafts.ts";
import { takeExample } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

const getFiles = (page: Page) => page.getByRole("list", { name: "Data files" });

test("the job form warns before a reload would lose a change", async ({ visit }) => {
  const { page, open } = await visit();

  await open("#/request");
  await expect(page.getByRole("button", { name: "Examples with public data" })).toBeVisible();
  await reloadTooEarly(page, () => takeExample(page, "A year of weather in Seattle"));
  await expect(getFiles(page)).toContainText("seattle-weather.csv");
});

test("a job's settings are never saved without its files", async ({ visit }) => {
  const { page, open } = await visit();
  const price = page.getByLabel("Maximum price per provider");
  await open("#/request");
  await takeExample(page, "A year of weather in Seattle");
  await page.getByRole("button", { name: "Advanced" }).click();
  await price.fill("145");
  await reloadWhenSaved(page);

  await failWritesOf(page, "drafts/request-files");
  await getFiles(page)
    .getByRole("button", { name: /^Remove/ })
    .click();
  await expect(page.getByText(/This browser couldn't save/).first()).toBeVisible();
  await page.getByRole("button", { name: "Advanced" }).click();
  await price.fill("7");
  await reloadWhenSaved(page);

  await expect(getFiles(page)).toContainText("seattle-weather.csv");
  await page.getByRole("button", { name: "Advanced" }).click();
  await expect(price).toHaveValue("145");
});

test("a form that a link has replaced can be taken back, edited and cleared", async ({ visit }) => {
  const { page, open } = await visit();
  const drop = (name: string) => page.locator("input[type=file]").first().setInputFiles(file(name, "a,b\n1,2\n"));
  await open("#/request");
  await drop("may.csv");
  await expect(getFiles(page)).toContainText("may.csv");

  await open("#/request?program=totals");
  await page.getByRole("button", { name: "Go back to it" }).click();
  await expect(getFiles(page)).toContainText("may.csv");
  await drop("june.csv");
  await expect(getFiles(page)).toContainText("june.csv");
  await reloadWhenSaved(page);
  await expect(getFiles(page)).toContainText("june.csv");

  await page.getByRole("button", { name: "Start over" }).click();
  await expect(getFiles(page)).toHaveCount(0);
  await page.reload();
  await expect(page.getByText("Your files", { exact: true })).toBeVisible();
  await expect(getFiles(page)).toHaveCount(0);
});
