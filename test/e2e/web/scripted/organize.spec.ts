// Tables and typed names on a phone, and announcements as text, which releases up to 0.5.0 wrote.

import { readFile } from "node:fs/promises";
import type { Locator } from "@playwright/test";
import { drawRegistryAbi } from "@quorate/abi";
import { findProgram, type Program } from "@quorate/programs";
import { checkCertificate, parseCertificate } from "@quorate/sdk";
import { writeAnnouncement } from "@quorate/sdk/internal";
import { DRAW_REGISTRY } from "@quorate/sdk/internal/draws";
import { encodeFunctionData, pad } from "viem";
import { backdateDraw, ROUND } from "../../presets/beacon.ts";
import { assertAccessible } from "../support/looks.ts";
import { expectVerdict, look, openPhone, type Phone, SCREEN } from "../support/phone.ts";
import { AGREED } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

const NAMES = ["Ada", "Ben Okafor", "Chloé", "Dev; Jr.", "Lovelace, Emi", 'Fola "Flo"', "Žofia"];
const CANDIDATES = ["Harbor", "Park", "Tower", "No Award"];

/** A survey's export with 26 columns. Of every ten rows, two are previews, which would make Tower win. */
function makeExport(rows: number): string {
  const [harbor, park, tower] = ["1,2,3,4", "3,1,2,4", "2,3,1,4"];
  const ballots = [tower, park, tower, harbor, park, tower, tower, park, harbor, tower];
  const questions = Array.from({ length: 17 }, (_, n) => `Question ${n + 1}`);
  const ranks = CANDIDATES.map((name) => `Rank the designs [${name}]`);

  const lines = Array.from({ length: rows }, (_, n) => [
    `2026-12-10 10:${String(n).padStart(2, "0")}:00`,
    n % 5 === 0 ? "Preview" : "Normal",
    `Voter ${n}`,
    `voter${n}@club.example`,
    "EN",
    ...questions.map((_, question) => (n % (question + 2) === 0 ? "No" : "Yes")),
    ballots[n % 10],
  ]);
  return [["Start Date", "Response Type", "Name", "Email", "Language", ...questions, ...ranks], ...lines].join("\n");
}

/** Pays, and returns the link that is shared by default. */
async function payAndShare({ page, press, copy }: Phone, name: string): Promise<string> {
  await press(/^Pay .+ and start$/);
  await expect(page.getByText(AGREED)).toBeVisible();
  await press("Share");
  const link = await copy("Copy the link");
  await look(page, `${name}-share`);
  return link;
}

async function expectWithinTwoScreens(part: Locator, name: string): Promise<void> {
  const bottom = await part.evaluate((element) => Math.ceil(element.getBoundingClientRect().bottom + scrollY));
  expect(bottom, `where ${name} ends`).toBeLessThanOrEqual(2 * SCREEN.height);
}

test("a draw of seven typed names ends green for a reader who saw its announcement", async ({ visit, market }) => {
  const organizer = await openPhone(visit);
  const { page, context, press } = organizer;

  // A test beacon is never green, so a round that drand really signed decides.
  const networks = [{ ...market.network, beaconRelays: [new URL("beacon", market.url).href] }];
  await context.route("**/config.json", (route) => route.fulfill({ json: { version: 1, networks } }));
  await context.route("**/beacon/**", (route) => route.fulfill({ json: ROUND }));

  await organizer.open("#/");
  await page.getByRole("link", { name: "Draw winners" }).click();
  await expect(page.getByRole("textbox", { name: "Names" })).toBeVisible();
  await press("Add the names");
  await page.keyboard.insertText(NAMES.join("\n"));
  await page.getByRole("textbox", { name: "Winners" }).fill("3");
  await expect(page.getByText("This is a trial.")).toBeVisible();
  await look(page, "draw-names");
  await press("Continue to the draw");
  await page.keyboard.insertText("May raffle");
  await press("Use a test wallet");
  await press("Lock the list and draw");
  await expect(page.getByText(/The number comes in about \d+ minutes/)).toBeVisible();
  await look(page, "draw-wait");
  const rpc = (method: string, ...params: unknown[]) => market.client.request({ method, params } as never);
  await backdateDraw({ public: market.client, rpc });
  await page.reload();
  await press("Lock the list and draw");
  await expect(page.getByText(`Round ${ROUND.round} of drand decided.`)).toBeVisible();
  await press("Trust the founding providers");
  await look(page, "draw-pay");
  const link = await payAndShare(organizer, "draw");
  await organizer.leave();

  const from = parseCertificate(link).request.requester;
  const draw = { chainId: market.network.chainId, requester: from, name: "May raffle" };
  const announcement = writeAnnouncement({ program: findProgram("draw") as Program, settings: { seats: "3" }, draw });

  // The organizer's next draw doesn't spoil this one.
  const args = [pad("0x01"), "June raffle", pad("0x02"), 600] as const;
  const data = encodeFunctionData({ abi: drawRegistryAbi, functionName: "commit", args });
  await rpc("anvil_impersonateAccount", from);
  await rpc("eth_sendTransaction", { from, to: DRAW_REGISTRY, data });

  const reader = await openPhone(visit);
  await reader.open(link);
  await expectVerdict(reader, "warn", /locked 1 other draw.*announced beforehand/);
  await expect(reader.page.getByRole("article")).not.toContainText(announcement.slice(-64));
  await look(reader.page, "draw-amber");

  await reader.press("Compare with the announcement");
  const pasted = reader.page.getByLabel("The organizer's link");
  await pasted.fill(announcement.replace("Winners: 3", "Winners: 1"));
  await expect(reader.page.getByText("Its words don't match its hash")).toBeVisible();
  await expect(reader.button("Compare")).toBeDisabled();

  // The list was locked at 10:50.
  const seen = reader.page.getByLabel("When did you first see the draw announced?");
  await pasted.fill(announcement);
  await seen.fill("2023-09-15T11:00");
  await look(reader.page, "draw-compare");
  await reader.press("Compare");
  await expect(reader.verdict).toContainText("That says nothing against the organizer.");
  await expect(reader.verdict).toHaveAttribute("data-tone", "warn");
  await reader.press("Change the comparison");
  await seen.fill("2023-09-14T18:00");
  await reader.press("Compare");
  await expectVerdict(reader, "good", "It follows the announcement");
  await expect(reader.verdict).toBeFocused();
  await expectWithinTwoScreens(reader.page.getByRole("article"), "the certificate");
  await look(reader.page, "draw-green");

  await reader.press("See the data and the program");
  await expect(reader.page.getByRole("region", { name: "Result as text" })).toContainText("Ada Ben Okafor Chloé");
  await expect(reader.page.getByText(/^Drawn from 7 names/)).toBeVisible();
});

test("a count from a 26-column export ends green, and its certificate exposes no voter", async ({ visit, market }) => {
  const organizer = await openPhone(visit);
  const { page, press, drop } = organizer;
  const columns = page.getByRole("list", { name: "Columns" });
  const filterBy = (name: string): Promise<void> =>
    columns.getByRole("listitem", { name }).getByRole("button", { name: "Filter" }).click();

  // The rules are announced from a sample, before anyone votes.
  await organizer.open("#/request?program=stv@1.1");
  await press("Add your table");
  await drop(makeExport(10));
  await expect(columns.getByRole("listitem")).toContainText(CANDIDATES);
  await expect(organizer.button("Show 3 ignored columns")).toBeVisible();
  await expectWithinTwoScreens(organizer.button("Ignore").first(), "the first question");
  await press("Check your columns");
  await look(page, "count-mapping");
  await filterBy("Response Type");
  await columns.getByText("Preview (2)", { exact: true }).click();
  await expect(page.getByText(/reveals “Normal”, “Preview” to providers/)).toBeVisible();
  await expect(page.getByText(/The private filter on “Response Type” leaves out rows/)).toBeVisible();
  await look(page, "count-filter");
  await columns.getByText("Make this filter public").click();
  await expect(page.getByText(/The private filter/)).toBeHidden();
  await assertAccessible(page, "the mapping");
  await press("Ignore the 18 undecided columns");
  await expect(organizer.button("Read it like this")).toBeDisabled();
  await press("The lowest: 1 is best");
  await press("Read it like this");
  await press("Fill in the settings");
  await page.keyboard.insertText("1");
  const download = page.waitForEvent("download");
  await press(/mapping\.json/);
  const mapping = JSON.parse(await readFile(await (await download).path(), "utf8"));
  const announcement = writeAnnouncement({
    program: findProgram("stv@1.1") as Program,
    settings: { seats: "1" },
    mapping,
  });
  expect(announcement).toContain("Rows left out, by “Response Type”: “Preview”");

  // The confirmed mapping applies to the real export, and stops at a value that it doesn't know.
  const votes = makeExport(60);
  await press("Start over");
  await organizer.open("#/request?program=stv@1.1");
  await page.getByRole("textbox", { name: "People to elect" }).fill("1");
  await drop(votes.replace("Preview", "Spam"));
  await expect(page.getByText(/the new value “Spam”/)).toBeVisible();
  await drop(votes);
  await expect(page.getByText("60 rows: 48 counted, 12 left out.")).toBeVisible();

  // One voter can be left out without being named.
  await press("Change columns and rows");
  await press("Show 21 ignored columns");
  await filterBy("Email");
  await page.getByLabel("Find a value").fill("voter41");
  await columns.getByText("voter41@club.example (1)", { exact: true }).click();
  await expect(page.getByText("60 rows: 47 counted, 13 left out.")).toBeVisible();
  await look(page, "count-one-voter");
  await press("Read it like this");
  await expect(page.getByText(/The private filter on “Email” leaves out rows/)).toBeVisible();
  await press("Change columns and rows");
  await columns.getByRole("listitem", { name: "Email" }).getByRole("button", { name: "All rows" }).click();
  await press("Read it like this");

  await press("Trust the founding providers");
  await expect(organizer.button("Use a test wallet")).toBeInViewport();
  await look(page, "count-wallet");
  await press("Use a test wallet");
  const link = await payAndShare(organizer, "count");
  await page.getByText("Result and program", { exact: true }).click();
  const linkWithoutData = await organizer.copy("Copy the link");
  await organizer.leave();

  const { chainId, market: address } = market.network;
  const { package: shown } = await checkCertificate(link, { accepts: { chainId, market: address } });
  const copy = new TextDecoder().decode(shown?.files.get("election.csv"));
  const ballots = copy.trim().split("\n").slice(1);
  expect(ballots).toHaveLength(48);
  expect(ballots).toStrictEqual(ballots.toSorted());
  expect(copy + JSON.stringify(shown?.manifest)).not.toMatch(/voter/i);

  const reader = await openPhone(visit);
  const certificate = reader.page.getByRole("article");
  await reader.open(link);
  await expectVerdict(reader, "warn", "you haven't compared");
  await look(reader.page, "count-amber");
  await reader.press("Compare with the announcement");
  await reader.page.getByLabel("The organizer's link").fill(announcement);
  await reader.press("Compare");
  await expectVerdict(reader, "warn", "names no account, so anyone could have run this job");
  await look(reader.page, "count-any-account");
  await reader.press("Change the comparison");
  await reader.page.getByLabel("The organizer's account").fill(parseCertificate(link).request.requester);
  await reader.press("Compare");
  await expectVerdict(reader, "good", "It follows the announcement");
  await expect(certificate).toContainText("Park is elected, from 48 ballots.");
  await certificate.getByRole("tab", { name: "Table" }).click();
  await expect(certificate.getByRole("row", { name: "Park" }).getByRole("cell")).toHaveText(["Park", "18", "18", "30"]);
  await expectWithinTwoScreens(certificate, "the certificate");
  await look(reader.page, "count-green");
  await certificate.getByRole("tab", { name: "Chart" }).click();
  await reader.press("Previous round");
  await expect(certificate.getByRole("figure").getByRole("listitem")).toHaveText([
    "Park18",
    "Tower18",
    "Harbor12",
    "No Award–",
  ]);
  await look(reader.page, "count-chart");

  const compareTable = async (text: string | Buffer): Promise<void> => {
    await reader.press("Change the comparison");
    await reader.drop(text);
    await reader.press("Compare");
  };
  await compareTable(copy);
  await expectVerdict(reader, "info", "Can't compare.");
  await look(reader.page, "count-own-copy");
  await compareTable(votes.replace("Preview", "Normal"));
  await expectVerdict(reader, "bad", "Your table doesn't yield the job's data.");
  await compareTable(Buffer.from(votes.replace("Voter 1,", "Hélène,"), "latin1"));
  await expectVerdict(reader, "info", "Your table isn't UTF-8");
  await reader.press("Change the comparison");
  await reader.page.getByRole("button", { name: "Which spelling is right?" }).click();
  await reader.page.getByRole("option", { name: "Hélène" }).click();
  await look(reader.page, "count-encoding");
  await reader.press("Compare");
  await expectVerdict(reader, "good", "Your table yields the job's data.");
  await expect(certificate.getByText(/Preview.*12|12.*Preview/)).toBeVisible();
  await look(reader.page, "count-with-table");
  await reader.leave();

  // Without the data, the announcement can't be met, unless the reader asks for less.
  const outsider = await openPhone(visit);
  await outsider.open(linkWithoutData);
  await outsider.press("Compare with the announcement");
  await outsider.page.getByLabel("The organizer's link").fill(announcement);
  await outsider.press("Compare");
  await expectVerdict(outsider, "info", "Can't compare.");
  await outsider.press("Change the comparison");
  await outsider.page.getByLabel("The organizer's account").fill(parseCertificate(link).request.requester);
  await outsider.page.getByText("Skip the rules for columns and rows").click();
  await look(outsider.page, "count-hidden-data");
  await outsider.press("Compare");
  await expectVerdict(outsider, "info", "Verified as far as shown");
});
