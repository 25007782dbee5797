import { expect, type Page, test } from "@playwright/test";

const PASSPHRASE = "correct horse";

/** Fills in the backup form that the page shows, and returns the file's path. */
export async function saveBackup(page: Page, name = "keys.json"): Promise<string> {
  await page.getByLabel("Passphrase for the file").fill(PASSPHRASE);
  await page.getByLabel("Repeat the passphrase").fill(PASSPHRASE);
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export the keys" }).click();

  const path = test.info().outputPath(name);
  await (await download).saveAs(path);
  await expect(page.getByText("is in your downloads")).toBeVisible();
  return path;
}

/** Fills in the restore form that the page shows, and adds what the file has. */
export async function restoreBackup(page: Page, path: string): Promise<void> {
  await page.locator("input[type=file]").setInputFiles(path);
  await page.getByLabel("Its passphrase").fill(PASSPHRASE);
  await page.getByRole("button", { name: "Open the file" }).click();
  await expect(page.getByText(/Unreadable/).locator("..")).toContainText(/Unreadable\s*0 records/);
  await page.getByRole("button", { name: "Add what is new" }).click();
  await expect(page.getByText(/in this browser now/)).toBeVisible();
}
