import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import type { Locator, Page } from "@playwright/test";
import { parseCertificate } from "@quorate/sdk";
import { realDraw } from "../../../integration/sdk/unfair-jobs.ts";
import { chooseFile } from "../support/files.ts";
import { assertAccessible, checkPage, savePicture, sizes } from "../support/looks.ts";
import { readCode } from "../support/read-code.ts";
import { seedRequester } from "../support/seed.ts";
import { expect, test } from "./fixtures.ts";

const ACCEPTED = /^Accepted by 3 of 3 providers/;

function getVerdict(page: Page): Locator {
  return page.getByRole("region", { name: "Verdict" });
}

test("a stranger checks a certificate from a link or a file, and gets the same result in their browser", async ({
  visit,
  market,
}) => {
  const requester = await seedRequester(market);
  const settledJob = await requester.settleJob();
  const owner = await visit({ user: await requester.user() });
  await owner.open(`#/jobs/${settledJob}`);
  await owner.page.getByRole("button", { name: "Share" }).click();
  await expect(owner.page.getByRole("radio", { name: /^Only the result/ })).toBeChecked();
  await owner.page.getByLabel("Title (optional)").clear();
  const link = await owner.page.getByRole("link", { name: "Open the certificate" }).getAttribute("href");
  assert.ok(link);
  await owner.page.getByRole("button", { name: "Show a QR code" }).click();
  const code = await readCode(owner.page.getByRole("img", { name: "QR code of the link" }));
  const { evidence, ...rest } = parseCertificate(link);
  expect(evidence).toBeDefined();
  expect(parseCertificate(code)).toEqual(rest);
  await expect(owner.page.getByText(/^The code has no room for the proof/)).toBeVisible();
  await savePicture(owner.page, "certificate-share");

  const stranger = await visit();
  await stranger.open(link);
  await expect(getVerdict(stranger.page)).toContainText("the program is hidden and could have printed anything.");
  await expect(getVerdict(stranger.page)).toHaveAttribute("data-tone", "warn");
  // A hidden program could print a verdict, so the flaw is named above its result.
  await expect(stranger.page.locator("article > header + * > h2 + div + p")).toHaveText(
    /^Accepted by .*, but the program is hidden/,
  );
  await expect(
    stranger.page.getByRole("region", { name: "Result: stocks" }).getByRole("row").filter({ hasText: "AAPL" }),
  ).toBeVisible();
  await expect(stranger.page.getByRole("button", { name: "Run it again here" })).toHaveCount(0);

  await stranger.open(link.slice(0, -40));
  await expect(stranger.page.getByText("This link can't be read. It was probably cut off.")).toBeVisible();

  // Program and data are too long for a link.
  await owner.page.getByText("Everything", { exact: true }).click();
  await expect(owner.page.getByText("It's too long for a link.")).toBeVisible();
  const saving = owner.page.waitForEvent("download");
  await owner.page.getByRole("button", { name: "Download the file" }).click();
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

const WINNERS = /^\w+, \w+ and \w+ win\.$/;
const DRAW_ARGS = ["seats=3", `seed=${"7".repeat(64)}`, "from=a die"];

test("a draw leads with who agreed and who won, can hide its list, and prints as a document", async ({
  visit,
  market,
}) => {
  const requester = await seedRequester(market);
  const settledJob = await requester.settleJob(realDraw({ args: DRAW_ARGS }), "Who wins the three tickets?");
  const { page, open } = await visit({ user: await requester.user() });
  await open(`#/jobs/${settledJob}`);
  const agreement = page.getByRole("region", { name: "Agreement" });
  await expect(agreement).toContainText(/^3 of 3 providers agreed.*Dune Data.*Ember Grid.*Aurora Compute/);
  const winners = String(await agreement.getByText(WINNERS).textContent());
  await expect(page.getByRole("region", { name: "Result: winners" }).getByRole("columnheader")).toHaveText([
    "Place",
    "Name",
  ]);
  await expect(page.getByRole("tab", { name: "Chart" })).toHaveCount(0);
  for (const size of Object.values(sizes)) {
    await page.setViewportSize(size);
    await expect(agreement).toBeInViewport({ ratio: 1 });
  }
  await checkPage(page, "job-draw");

  await agreement.getByRole("button", { name: "Share" }).click();
  await page.getByText("Result and program").click();
  await expect(page.getByLabel("Title (optional)")).toHaveValue("Who wins the three tickets?");
  await page.getByRole("button", { name: "Copy the link" }).click();
  await expect(page.getByRole("button", { name: /^Copied/ })).toBeVisible();
  const stranger = await visit();
  await stranger.open(new URL(await page.evaluate(() => navigator.clipboard.readText())).hash);
  await expect(getVerdict(stranger.page)).toContainText("the data is hidden");
  await expect(stranger.page.getByText(winners)).toBeVisible();
  await assertAccessible(page, "the share dialog");

  // Even with its list and a title, a draw fits into a QR code.
  await page.getByLabel("Title (optional)").fill("x".repeat(101));
  await expect(page.getByText(/title has to be one line/)).toBeVisible();
  await page.getByLabel("Title (optional)").fill("<b>Spring</b> raffle");
  await page.getByText("Everything", { exact: true }).click();
  await page.getByRole("button", { name: "Show a QR code" }).click();
  const link = await readCode(page.getByRole("img", { name: "QR code of the link" }));
  await stranger.open(new URL(link).hash);
  const verdict = stranger.page.getByRole("region", { name: "Verdict" });
  await expect(getVerdict(stranger.page)).toContainText(/Fair draw 1\.\d/);
  await expect(getVerdict(stranger.page)).toContainText("the organizer typed the seed");
  await expect(getVerdict(stranger.page)).toHaveAttribute("data-tone", "warn");
  await expect(stranger.page.getByText("Title from the sender, not checked: <b>Spring</b> raffle")).toBeVisible();
  await expect(verdict).not.toContainText("raffle");
  const details = stranger.page.getByRole("button", { name: "Details" });
  await details.click();
  const signers = stranger.page.getByRole("list", { name: "Signed by" });
  await expect(signers.getByText("a founding provider")).toHaveCount(3);
  await expect(signers.getByRole("img")).toHaveCount(0);
  await checkPage(stranger.page, "certificate-draw");

  await details.click();

  // The dark theme is still on, and paper is white.
  await stranger.page.emulateMedia({ media: "print" });
  const paper = stranger.page.getByRole("article");
  await expect(paper).toHaveCSS("background-color", "rgb(255, 255, 255)");
  await expect(stranger.page.getByRole("button")).toHaveCount(0);
  await expect(verdict).toBeVisible();
  await expect(paper).toContainText("that the data is true");
  await expect(paper.getByText("Signed by")).toBeVisible();
  expect(await readCode(paper.getByRole("img", { name: "QR code of the link" }))).toBe(link);
  await savePicture(stranger.page, "certificate-print");
  const pdf = await stranger.page.pdf({
    format: "Letter",
    margin: { top: "1cm", bottom: "1cm", left: "1cm", right: "1cm" },
  });
  expect(pdf.toString("latin1").match(/\/Type \/Page\b/g), "printed pages").toHaveLength(1);

  // Where they founded nothing, the same providers are strangers, whatever they call themselves.
  const elsewhere = await visit();
  const networks = [{ ...market.network, foundingProviders: undefined }];
  await elsewhere.context.route("**/config.json", (route) => route.fulfill({ json: { version: 1, networks } }));
  await elsewhere.open(new URL(link).hash);
  await expect(getVerdict(elsewhere.page)).toContainText(
    "none of the providers that agreed is on your trust list or a current founding provider",
  );
  await expect(elsewhere.page.getByText("Not on your list")).toHaveCount(3);
});

test("a script that imitates a draw is shown as printed, and not as a draw", async ({ visit, market }) => {
  const requester = await seedRequester(market);
  const winners = ["Gus", "Ben", "Dev"].map((name, index) => ({
    place: index + 1,
    name,
    pH: ["3.1", "3.9", "3.10"][index],
    "-5%": 12_345.678_901_2,
  }));
  const script = `print(JSON.stringify(${JSON.stringify({ names: 7, seedFrom: "a die", winners })}));`;
  const settledJob = await requester.settleJob(realDraw({ args: DRAW_ARGS }, { "draw.js": script }));
  const { page, open } = await visit({ user: await requester.user() });
  const expectPlainTable = async (): Promise<void> => {
    const table = page.getByRole("region", { name: "Result: winners" });
    await expect(table.getByRole("columnheader")).toHaveText(["place", "name", "pH", "-5%"]);
    await expect(table.getByRole("row", { name: "Gus" }).getByRole("cell")).toHaveText([
      "1",
      "Gus",
      "3.1",
      "12345.6789012",
    ]);
    await expect(page.getByText(WINNERS)).toHaveCount(0);
  };
  await open(`#/jobs/${settledJob}`);
  await expectPlainTable();
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByText("Result and program").click();
  await page.getByRole("link", { name: "Open the certificate" }).click();
  await expect(getVerdict(page)).toContainText("the program is custom code");
  await expectPlainTable();
  await savePicture(page, "certificate-as-printed");
});
