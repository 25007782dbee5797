import assert from "node:assert/strict";
import type { Page } from "@playwright/test";
import { findProgram } from "@quorate/programs";
import type { PreparedPackage } from "@quorate/sdk/steps";
import { realDraw } from "../../../integration/sdk/unfair-jobs.ts";
import { assertAccessible, assertFits, savePicture } from "../support/looks.ts";
import type { ScriptedMarket } from "../support/scripted-market.ts";
import { seedRequester } from "../support/seed.ts";
import { expect, test, type Visit } from "./fixtures.ts";

const SCREEN = { width: 390, height: 664 };

/** Runs a job, and returns a function that opens its certificate on a stranger's phone. */
async function certify(visit: Visit, market: ScriptedMarket, prepared: PreparedPackage) {
  const requester = await seedRequester(market);
  const jobId = await requester.settleJob(prepared);
  const owner = await visit({ user: await requester.user() });
  await owner.open(`#/jobs/${jobId}`);
  await owner.page.getByRole("button", { name: "Share" }).click();
  await owner.page.getByLabel("Title (optional)").clear();

  return async (shows: "Everything" | "Result and program"): Promise<Page> => {
    await owner.page.getByText(shows, { exact: true }).click();
    await owner.page.getByRole("button", { name: "Copy the link" }).click();
    await expect(owner.page.getByRole("button", { name: /^Copied/ })).toBeVisible();
    const link = await owner.page.evaluate(() => navigator.clipboard.readText());

    const reader = await visit({ hasTouch: true });
    await reader.page.setViewportSize(SCREEN);
    await reader.open(link);
    return reader.page;
  };
}

async function look(page: Page, name: string): Promise<void> {
  await assertFits(page, name);
  await assertAccessible(page, name);
  await savePicture(page, name);
}

test("a draw opens on its winners, and an entrant finds their name", async ({ visit, market }) => {
  const names = ["Žofia Novak", ...Array.from({ length: 499 }, (_, n) => `Entrant ${n + 1}`)];
  const args = ["seats=1", `seed=${"7".repeat(64)}`, "from=a die"];
  const openCertificate = await certify(visit, market, realDraw({ args }, { "list.csv": `name\n${names.join("\n")}` }));

  const page = await openCertificate("Everything");
  const answer = page.getByText(/^Entrant \d+ wins\.$/);
  await expect(answer).toBeInViewport({ ratio: 1 });
  await expect(page.getByRole("region", { name: "Verdict" }).getByRole("heading")).toBeInViewport({ ratio: 1 });
  const winner = String(await answer.textContent()).replace(" wins.", "");

  const field = page.getByLabel("Find my name");
  await field.fill(winner.toUpperCase());
  await expect(page.getByRole("list", { name: "This name" })).toHaveText(`${winner}Won, place 1`);
  await field.fill("zofia");
  await expect(page.getByRole("list", { name: "Similar names" })).toHaveText("Žofia NovakOn the list, didn't win");
  await field.fill("entrant");
  await expect(page.getByText("499 similar names")).toBeVisible();
  await look(page, "result-draw");
  await field.fill("Grace");
  await expect(page.getByText("No name on the list matches.")).toBeVisible();

  const hidden = await openCertificate("Result and program");
  await hidden.getByLabel("Find my name").fill("Žofia Novak");
  await expect(hidden.getByText("The list is hidden, so this page can't tell if you were on it.")).toBeVisible();
  await look(hidden, "result-draw-hidden");
});

test("a count opens on its winners and a chart with rounded votes, and its table is exact", async ({
  visit,
  market,
}) => {
  const program = findProgram("stv@1.2");
  assert.ok(program);
  const ballots = ["230.5,Ada Lovelace,Bela", "100,Bela,Chidi", "89.5,Chidi,Bela", "40,Daria,Bela", "40,Emil,", "3,,"];
  const files = { "draw.js": await program.source(), "list.csv": ["ballots,1,2", ...ballots].join("\n") };
  const args = ["candidates=Ada Lovelace; Bela; Chidi; Daria; Emil", "seats=2", "ties=Daria; Emil"];
  const openCertificate = await certify(visit, market, realDraw({ args }, files));

  const page = await openCertificate("Result and program");
  await expect(page.getByText("Ada Lovelace and Bela are elected, from 6 ballots with weights.")).toBeInViewport({
    ratio: 1,
  });
  await expect(page.getByText("5 valid, 1 blank and 0 invalid.")).toBeInViewport({ ratio: 1 });
  const chart = page.getByRole("figure", { name: "Votes by round" });
  await expect(chart.getByRole("listitem")).toHaveText([
    "Ada Lovelace166.67",
    "Bela203.83",
    "Chidi89.5",
    "Emil40",
    "Daria–",
  ]);
  await expect(chart.getByRole("img", { name: "Elected" })).toHaveCount(2);
  await expect(chart).toContainText("Votes are rounded.");

  await page.getByRole("button", { name: "Previous round" }).click();
  await expect(chart.getByRole("img", { name: "Elected" })).toHaveCount(1);
  await expect(chart).toContainText("Daria and Emil tie for the fewest votes.");
  await look(page, "result-count");
  await page.getByRole("tab", { name: "Table" }).click();
  await expect(page.getByRole("row", { name: "Ada Lovelace" })).toContainText(/166\.6666\d+/);
});
