// Steps through the form for a job.
import assert from "node:assert/strict";
import { expect, type Page } from "@playwright/test";
import { type Hex, isHash } from "viem";

/** The three cheapest organizations of the local market. */
export const TRUSTED = ["Dune Data", "Ember Grid", "Aurora Compute"] as const;
/** What the page of a job says once three providers have agreed. */
export const AGREED = "3 of 3 providers agreed";
/** What it says when enough have been chosen. */
export const CHOSEN = "3 providers will see your data:";

/**
 * Fills in the form with the stock example and terms for three providers, up to the price.
 *
 * @param page the app
 * @param ceiling maximum price per provider, whole test dollars
 */
export async function fillInRequest(page: Page, ceiling: string): Promise<void> {
  await takeExample(page, "Risk and return of five stocks");
  await goToPrice(page, ceiling);
}

/** Takes one of the examples with public data. */
export async function takeExample(page: Page, title: string): Promise<void> {
  await page.getByRole("button", { name: "Examples with public data" }).click();
  await page.getByRole("button", { name: title }).click();
  await expect(page.getByRole("list", { name: "Data files" }).getByText(/csv$/)).toBeVisible();
}

/**
 * Leads a form whose program runs to the price, without a spare provider.
 *
 * @param page the app
 * @param ceiling maximum price per provider, whole test dollars
 */
export async function goToPrice(page: Page, ceiling: string): Promise<void> {
  // Pressed before the trial run is over, it waits for it.
  await page.getByRole("button", { name: "Next: the price" }).click();
  await page.getByRole("button", { name: "Advanced" }).click();
  await page.getByLabel("Maximum price per provider").fill(ceiling);
  await page.getByLabel("Spare providers", { exact: true }).fill("0");
}

/**
 * Sends the request without having chosen providers.
 *
 * @param page the app
 * @returns the job's id
 */
export async function publishRequest(page: Page): Promise<Hex> {
  await page.getByRole("button", { name: "Ask for offers" }).click();
  return await jobOfPage(page);
}

/** Id of the job whose page comes next. */
export async function jobOfPage(page: Page): Promise<Hex> {
  await page.waitForURL(/#\/jobs\/0x/);
  const jobId = page.url().split("/").at(-1);
  assert.ok(jobId !== undefined && isHash(jobId));
  return jobId;
}

/**
 * Chooses providers as their offers come.
 *
 * @param page a job that collects offers
 * @param names whom
 */
export async function chooseCompanies(page: Page, names: readonly string[] = TRUSTED): Promise<void> {
  for (const name of names) {
    await page.getByRole("button", { name: `Choose ${name}`, exact: true }).click();
    await expect(page.getByRole("button", { name: `Take ${name} out` })).toBeVisible();
  }
}
