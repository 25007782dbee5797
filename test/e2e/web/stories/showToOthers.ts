import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { readCode } from "../support/readCode.ts";
import type { KeptVisitor, Stage } from "../support/stage.ts";

const ACCEPTED = /^3 of 3 companies agreed on this result \(/;

/** The requester of a settled job shows its result; somebody with an empty browser checks it, and runs the program again. */
export async function showToOthers(stage: Stage): Promise<void> {
  const { settledJob } = stage.kept;
  const owner = await stage.comesBack(stage.kept.requester as KeptVisitor);
  await owner.open(`#/jobs/${settledJob}`);
  await owner.page.getByRole("button", { name: "Show this result to others" }).click();
  await owner.page.getByRole("button", { name: "Make a link" }).click();
  const link = await owner.page.getByRole("link", { name: "Open the certificate" }).getAttribute("href");
  assert.ok(link);
  stage.kept.certificateLink = link;
  const code = await readCode(owner.page.getByRole("img", { name: "QR code of the link" }));
  assert.equal(code, new URL(link, stage.market.url).href);

  const stranger = await stage.visitor();
  await stranger.open(link);
  await stranger.page.getByText(ACCEPTED).waitFor();
  await stranger.page
    .getByRole("region", { name: "Result: stocks" })
    .getByRole("row")
    .filter({ hasText: "AAPL" })
    .waitFor();
  assert.equal(await stranger.page.getByRole("button", { name: "Run it again here" }).count(), 0);

  // Program and data are too long for a link.
  await owner.page.getByText("Everything", { exact: true }).click();
  await owner.page.getByRole("button", { name: "Make a link" }).click();
  const saving = owner.page.waitForEvent("download");
  await owner.page.getByRole("button", { name: "Download the certificate" }).click();
  const file = await (await saving).path();
  await stranger.page.getByRole("link", { name: "Check something else" }).click();
  await takeFile(stranger.page, file);
  await stranger.page.getByText(ACCEPTED).waitFor();
  await stranger.page.getByRole("button", { name: "Run it again here" }).click();
  await stranger.page.getByText("Same result here.").waitFor();

  const forged = join(stage.market.folder, "forged.json");
  writeFileSync(forged, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), result: btoa("[]") }));
  await stranger.page.getByRole("button", { name: "Check something else" }).click();
  await takeFile(stranger.page, forged);
  await stranger.page.getByText("Not accepted. The market accepted a different result for this job.").waitFor();
}

async function takeFile(page: Page, file: string): Promise<void> {
  const choosing = page.waitForEvent("filechooser");
  await page.getByRole("button", { name: "Choose a file" }).click();
  await (await choosing).setFiles(file);
}
