// An export's mapping is confirmed once, and a reader checks the certificate against the published file.
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { AGREED } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

const GIFTS = readFileSync(new URL("../../../vectors/tables/gifts-export.csv", import.meta.url), "utf8");

async function drop(page: Page, text: string): Promise<void> {
  const file = { name: "gifts.csv", mimeType: "text/csv", buffer: Buffer.from(text) };
  await page.locator("input[type=file]").first().setInputFiles(file);
}

test("a 35-column export is mapped on one screen, and its certificate shows how", async ({ visit }) => {
  const { page, open } = await visit();
  const press = (name: string | RegExp) => page.getByRole("button", { name }).click();
  await open("#/request");
  await drop(page, GIFTS);
  await press("Totals by group");

  const screen = page.getByRole("region", { name: "Columns and rows" });
  const status = screen.getByRole("listitem", { name: "Status" });
  await expect(screen.getByRole("listitem")).toHaveCount(35);
  await expect(status).toContainText("Paid (19), Failed (3), Refunded (2)");
  await screen.getByLabel("Role of Fund").selectOption("group");
  await screen.getByLabel("Role of Gross").selectOption("amount");
  await status.getByRole("button", { name: "Filter" }).click();
  await status.getByText("Failed (3)").click();
  await status.getByText("Refunded (2)").click();
  await expect(screen.getByText("19 of 24 rows count.")).toBeVisible();
  await press("Trust the founding providers");
  await expect(page.getByRole("button", { name: "Confirm your columns first" })).toBeDisabled();

  await press("Read it like this");
  await press("Use a test wallet");
  await press(/^Pay .+ and start$/);
  await expect(page.getByText(AGREED)).toBeVisible();
  await press("Share");
  await page.getByRole("radiogroup").locator("label").last().click();
  await page.getByRole("link", { name: "Open the certificate" }).click();

  const certificate = page.getByRole("article");
  await expect(certificate).toContainText("the requester chose how the table was read");
  await expect(certificate).toContainText("19 counted, 5 left out");
  await page.getByText("Compare with the announcement").click();
  await drop(page, GIFTS);
  await press(/^Compare$/);
  await expect(certificate).toContainText("Your table yields the job's data.");
  await drop(page, GIFTS.replace("Refunded", "Paid"));
  await press(/^Compare$/);
  await expect(page.getByText("Not accepted. Your table doesn't yield the job's data.")).toBeVisible();

  await open("#/request?program=totals");
  await expect(page.getByText("Your table needs")).toBeVisible();
  await drop(page, GIFTS.replace("Refunded", "Paid"));
  await expect(page.getByText(/^20 of 24 rows count\. Fund → group/)).toBeVisible();
  await drop(page, GIFTS.replace("Refunded", "Disputed"));
  await expect(screen.getByText(/the new value "Disputed" in the column "Status"/)).toBeVisible();
});
