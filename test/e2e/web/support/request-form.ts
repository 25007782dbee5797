// Steps through the form for a job.
import assert from "node:assert/strict";
import { expect, type Frame, type Locator, type Page } from "@playwright/test";
import { type Hex, isHash } from "viem";
import { organizations } from "../../../../packages/devnet/src/organizations.ts";

/** The three cheapest organizations of the local market. */
export const TRUSTED = ["Dune Data", "Ember Grid", "Aurora Compute"] as const;
/** What the page of a job says once three providers have agreed. */
export const AGREED = "3 of 3 providers agreed";
/** What it says when enough have been chosen. */
export const CHOSEN = "3 providers will see your data:";

/** The checkout card. */
export function getCheckout(page: Page | Frame): Locator {
  return page.getByRole("complementary", { name: "Checkout" });
}

/** The card's button, once nothing else is missing. */
export function getPayButton(page: Page | Frame): Locator {
  return page.getByRole("button", { name: /^Pay .+ and start$/ });
}

/** Fills in the form with the stock example, and calls {@link setPriceLimit}. */
export async function fillInRequest(page: Page | Frame, ceiling: string): Promise<void> {
  await takeExample(page, "Risk and return of five stocks");
  await setPriceLimit(page, ceiling);
}

/** Takes one of the examples with public data. */
export async function takeExample(page: Page | Frame, title: string): Promise<void> {
  await page.getByRole("button", { name: "Examples with public data" }).click();
  await page.getByRole("button", { name: title }).click();
  await expect(page.getByRole("list", { name: "Data files" }).getByText(/csv$/)).toBeVisible();
}

/** Opens the advanced options, and sets the maximum price per provider in test dollars and no spare provider. */
export async function setPriceLimit(page: Page | Frame, ceiling: string): Promise<void> {
  await page.getByRole("button", { name: "Advanced" }).click();
  await page.getByLabel("Maximum price per provider").fill(ceiling);
  await page.getByLabel("Spare providers", { exact: true }).fill("0");
}

/** Unfolds the checkout's providers and the parts of its price. */
export async function openDetails(page: Page | Frame): Promise<void> {
  const trigger = getCheckout(page).getByRole("button", { name: /providers must agree$/ });
  if ((await trigger.getAttribute("aria-expanded")) === "false") await trigger.click();
}

/** Selects exactly these providers in the checkout card, and leaves its list open. */
export async function selectProviders(page: Page | Frame, names: readonly string[] = TRUSTED): Promise<void> {
  await openDetails(page);
  const list = page.getByRole("list", { name: "Providers that are online" });
  const change = getCheckout(page).getByRole("button", { name: "Change" });
  await expect(list.or(change)).toBeVisible();
  if (await change.isVisible()) await change.click();
  for (const name of names) await expect(list.getByRole("checkbox", { name })).toBeAttached();
  for (const label of await list.locator("label").all()) {
    const checked = names.includes((await label.textContent()) ?? "");
    if ((await label.getByRole("checkbox").isChecked()) !== checked) await label.click();
    await expect(label.getByRole("checkbox")).toBeChecked({ checked });
  }
}

/** Sends the request to see the offers before paying. The advanced options must be open. */
export async function publishRequest(page: Page | Frame): Promise<Hex> {
  await page.getByText("Show me the offers before I pay.").click();
  await page.getByRole("button", { name: "Ask for offers" }).click();
  return await jobOfPage(page);
}

/** Id of the job whose page comes next. */
export async function jobOfPage(page: Page | Frame): Promise<Hex> {
  await page.waitForURL(/#\/jobs\/0x/);
  const jobId = page.url().split("/").at(-1);
  assert.ok(jobId !== undefined && isHash(jobId));
  return jobId;
}

/** Chooses providers on the page of a job, as their offers come. */
export async function chooseOffers(page: Page | Frame, names: readonly string[] = TRUSTED): Promise<void> {
  const offers = page.getByRole("list", { name: "Offers" });
  for (const name of names) {
    await offers.getByText(name, { exact: true }).click();
    await expect(offers.getByRole("checkbox", { name })).toBeChecked();
  }
}

/** Waits for every founder's offer. Until then the panel can change, and Pay covers only the one that was shown. */
export async function waitForAllOffers(page: Page): Promise<void> {
  await expect(page.getByRole("list", { name: "Offers" }).getByRole("checkbox")).toHaveCount(organizations.length);
}
