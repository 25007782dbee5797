import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { realDraw } from "../../integration/sdk/unfair-jobs.ts";
import { chooseFile } from "./support/files.ts";
import { expect, test } from "./support/fixtures.ts";
import { readCode } from "./support/read-code.ts";
import { seedRequester } from "./support/seed.ts";

const ACCEPTED = /^Accepted by 3 of 3 providers on /;

test("a stranger checks a certificate from a link or a file, and gets the same result in their browser", async ({
  visit,
  market,
}) => {
  const requester = await seedRequester(market);
  const settledJob = await requester.settleJob();
  const owner = await visit({ user: await requester.user() });
  await owner.open(`#/jobs/${settledJob}`);
  await owner.page.getByRole("button", { name: "Show this result to others" }).click();
  await owner.page.getByRole("button", { name: "Make a link" }).click();
  const link = await owner.page.getByRole("link", { name: "Open the certificate" }).getAttribute("href");
  assert.ok(link);
  const code = await readCode(owner.page.getByRole("img", { name: "QR code of the link" }));
  expect(code).toBe(new URL(link, market.url).href);

  const stranger = await visit();
  await stranger.open(link);
  await expect(stranger.page.getByText(ACCEPTED)).toContainText("but the program is hidden");
  await expect(
    stranger.page.getByRole("region", { name: "Result: stocks" }).getByRole("row").filter({ hasText: "AAPL" }),
  ).toBeVisible();
  await expect(stranger.page.getByRole("button", { name: "Run it again here" })).toHaveCount(0);

  // Program and data are too long for a link.
  await owner.page.getByText("Everything", { exact: true }).click();
  await owner.page.getByRole("button", { name: "Make a link" }).click();
  const saving = owner.page.waitForEvent("download");
  await owner.page.getByRole("button", { name: "Download the certificate" }).click();
  const file = await (await saving).path();
  await stranger.page.getByRole("link", { name: "Check something else" }).click();
  await chooseFile(stranger.page, file);
  await expect(stranger.page.getByText(ACCEPTED)).toBeVisible();
  await stranger.page.getByRole("button", { name: "Run it again here" }).click();
  await expect(stranger.page.getByText("Same result here.")).toBeVisible();

  const forged = test.info().outputPath("forged.json");
  writeFileSync(forged, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), result: btoa("[]") }));
  await stranger.page.getByRole("button", { name: "Check something else" }).click();
  await chooseFile(stranger.page, forged);
  await expect(
    stranger.page.getByText("Not accepted. The market accepted a different result for this job."),
  ).toBeVisible();
});

test("a ready program is proposed, and a whole draw with its title fits into a QR code", async ({ visit, market }) => {
  const requester = await seedRequester(market);
  const settledJob = await requester.settleJob(realDraw());
  const owner = await visit({ user: await requester.user() });
  await owner.open(`#/jobs/${settledJob}`);
  await owner.page.getByRole("button", { name: "Show this result to others" }).click();
  await expect(owner.page.getByRole("radio", { name: /^The program too/ })).toBeChecked();
  await owner.page.getByLabel("Title (optional)").fill("<b>Spring</b> raffle");
  let link = "";
  for (const shows of ["The program too", "Everything"]) {
    await owner.page.getByText(shows, { exact: true }).click();
    await owner.page.getByRole("button", { name: "Make a link" }).click();
    link = await readCode(owner.page.getByRole("img", { name: "QR code of the link" }));
  }

  const stranger = await visit();
  await stranger.open(new URL(link).hash);
  const verdict = stranger.page.getByRole("region", { name: "Verdict" });
  await expect(verdict.getByText(ACCEPTED)).toContainText(
    /Fair draw 1\.\d, but .*typed the seed.*none of the providers/,
  );
  await expect(verdict).not.toContainText("raffle");
  await expect(stranger.page.getByText("Title from the sender, not checked: <b>Spring</b> raffle")).toBeVisible();
  const providers = stranger.page.getByRole("list", { name: "Providers" });
  await expect(providers.getByText("Not on your list")).toHaveCount(3);
  await expect(providers.getByRole("img")).toHaveCount(0);
});
