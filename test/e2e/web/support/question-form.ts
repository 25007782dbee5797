// Steps through the forms for a question.

import assert from "node:assert/strict";
import { expect, type Page } from "@playwright/test";
import type { IdentityDocument } from "@quorate/proofs/internal";
import type { WebMarket } from "./local-market.ts";

/** The button that pays for a question on the local market. */
export const PAY: RegExp = /^Pay 0\.25\stUSD for the answer$/;

/** Fills in papers where the page asks for them. */
export async function fillIdentity(page: Page, papers: IdentityDocument): Promise<void> {
  await page.getByLabel("Name", { exact: true }).fill(papers.name);
  await page.getByLabel("Birth date").fill(papers.birthDate);
  await page.getByLabel("Document number").fill(papers.documentNumber);
}

/** The link that holds the whole request for consent, for whoever has no relay in common. */
export async function longRequest(page: Page): Promise<string> {
  await page.getByRole("button", { name: "Send it another way" }).click();
  return await hrefOf(page, "Link to the request for consent");
}

/** Where a link leads, once it is there. */
export async function hrefOf(page: Page, name: string): Promise<string> {
  const href = await page.getByRole("link", { name }).getAttribute("href");
  assert.ok(href !== null);
  expect(href, `${name} leads to a page of the app`).toMatch(/^#\//);
  return href;
}

/** Signs in as the demo person on the data provider's page, agrees, and closes that tab. */
export async function agreeAsDemoPerson(tab: Page, { network }: WebMarket): Promise<void> {
  await tab.getByRole("button", { name: /^(Sign in|Anmelden)$/ }).press("Enter");
  await tab.getByRole("button", { name: `${network.demo?.name}` }).press("Enter");
  await tab.getByRole("button", { name: /^(I agree|Ich willige ein)$/ }).press("Enter");
  await expect(tab.getByRole("heading", { level: 1 })).toHaveText(/consent|Einwilligung/);
  await tab.close();
}
