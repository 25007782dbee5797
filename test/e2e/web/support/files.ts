import type { Page } from "@playwright/test";

/** Picks a file with the page's button. */
export async function chooseFile(page: Page, file: string): Promise<void> {
  const choosing = page.waitForEvent("filechooser");
  await page.getByRole("button", { name: "Choose a file" }).click();
  await (await choosing).setFiles(file);
}
