import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { publishProgram, signProgram } from "@quorate/sdk";
import { createRelayClient } from "@quorate/wire";
import type { Page } from "playwright-core";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { workbookOf } from "../../../../packages/web/app/parts/workbook.ts";
import type { Newcomer } from "../support/newcomer.ts";
import type { Stage } from "../support/stage.ts";
import { AGREED, TRUSTED } from "./requestAndWatch.ts";

/** Numbers as text, as they come out of many programs. */
const READINGS = Buffer.from(
  workbookOf([
    ["Straße", "Zähler", "Stand"],
    ["Am Ufer 1", "A", "5,5"],
    ["Am Ufer 1", "A", "9"],
    ["Mühlweg 2", "B", "1.204,25"],
    ["Mühlweg 2", "B", "1.205,00"],
  ]),
);
const WRONG = Buffer.from("meter;reading\nA;5\nA;4\n");
const SETTLED_TIMEOUT_MS = 240_000;

/** A newcomer without a wallet sees a result with one click, within 20 seconds. */
export async function seeTheExample({ page, press, sees }: Newcomer): Promise<void> {
  await press("button", "Draw the winners");
  await page.getByText("Ada, Fola and Chloe win.").waitFor({ timeout: 20_000 });
  await sees("example");
  await press("link", "Let three companies check it");
  await page.getByRole("region", { name: "Result: winners" }).getByText("Fola").waitFor();
}

/** A newcomer's own workbook, with umlauts and decimal commas, becomes a result of three companies in ten clicks. */
export async function bringAWorkbook({ page, press, clicks, sees }: Newcomer): Promise<void> {
  const total = page.getByRole("region", { name: /^Result: / }).getByText("2409.25");
  await press("link", "Use my own spreadsheet");
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), press("button", "Choose a file")]);
  await chooser.setFiles({ name: "Zähler im Mai.xlsx", mimeType: "application/octet-stream", buffer: READINGS });
  await page.getByRole("region", { name: "Your table" }).getByText("1204.25").waitFor();
  await press("button", "Totals by group");
  await total.waitFor();
  await page.getByText("Not sent to anybody: Zähler.").waitFor();
  await sees("table");

  await press("button", "Next: the price");
  await page.getByText("3 companies check each other").waitFor();
  for (const name of TRUSTED) await press("checkbox", name);
  await sees("price");
  await press("button", "Connect a wallet");
  await press("button", "Use a test wallet");
  await press("button", "Pay up to 307 tUSD and start");
  await page.getByText(AGREED).waitFor({ timeout: SETTLED_TIMEOUT_MS });
  await total.waitFor();
  assert.ok(clicks() <= 10, `${clicks()} clicks`);
  await sees("result");

  const [download] = await Promise.all([page.waitForEvent("download"), press("button", /^CSV$/)]);
  assert.equal(
    readFileSync(await download.path(), "utf8"),
    "\ufeffStraße,lines,Stand\r\nAm Ufer 1,2,14.5\r\nMühlweg 2,2,2409.25\r\n",
  );
  await press("button", "Run it again with other data");
  await page.getByRole("heading", { name: "New job" }).waitFor();
  await total.waitFor();
}

/** A program says in its own words what's wrong with a table, and one that somebody else published runs too. */
export async function otherPrograms(stage: Stage): Promise<void> {
  const { page, open } = await stage.visitor();
  await open("#/request");
  await page.getByRole("button", { name: "Share a bill" }).click();
  await drop(page, "wrong.csv", WRONG);
  await page.getByRole("textbox", { name: "Price per unit" }).fill("2");
  await page.getByText("wrong.csv, line 3: A shows less than in wrong.csv, line 2.").waitFor();
  await drop(page, "Zähler im Mai.xlsx", READINGS);
  await page.getByRole("region", { name: "Result: meters" }).getByText("7.00").first().waitFor();

  await publish(stage);
  await page.getByRole("button", { name: "Choose something else" }).click();
  await page.getByText("A program that somebody else published").click();
  await page.getByRole("textbox", { name: "Its name" }).fill("Square");
  await page.getByRole("button", { name: "Find" }).click();
  await page.getByRole("button", { name: "Take it" }).click();
  await page.getByText("Nobody else has looked at it").waitFor();
  await page.reload();
  await page.getByRole("textbox", { name: "side" }).fill("12");
  await page.getByText("144").first().waitFor();
}

/** The same beginning in German, which a visitor may leave for good. */
export async function firstVisitInGerman(stage: Stage): Promise<void> {
  const visitor = await stage.visitor({ language: "de-AT" });
  const { page } = visitor;
  await visitor.open("#/");
  assert.equal(await page.locator("html").getAttribute("lang"), "de");
  await page.getByRole("button", { name: "Gewinner auslosen" }).click();
  await page.getByText("Ada, Fola und Chloe gewinnen.").waitFor({ timeout: 20_000 });
  await page.getByRole("link", { name: "Von drei Anbietern prüfen lassen" }).click();
  await page.getByRole("region", { name: "Ergebnis: winners" }).getByText("Fola").waitFor();

  await page.getByRole("button", { name: "English" }).click();
  await page.getByRole("region", { name: "Result: winners" }).getByText("Fola").waitFor();
  await visitor.open("#/");
  await page.getByRole("button", { name: "Draw the winners" }).waitFor();
  assert.equal(await page.locator("html").getAttribute("lang"), "en");
}

/** Brings a file, in place of the one before. */
async function drop(page: Page, name: string, buffer: Buffer): Promise<void> {
  await page.locator("input[type=file]").first().setInputFiles({ name, mimeType: "text/csv", buffer });
}

/** Somebody puts a program on the relays. */
async function publish({ market: { network } }: Stage): Promise<void> {
  const author = privateKeyToAccount(generatePrivateKey());
  const program = await signProgram(
    {
      name: "square",
      version: "1.0",
      title: "Square",
      about: "Squares a number.",
      columns: [],
      options: [{ name: "side", about: "The number." }],
      example: { file: "sides.csv", text: "side\n2\n", options: { side: "2" } },
    },
    'export default ({ args }) => String(Number(args[0].split("=")[1]) ** 2);\n',
    author,
  );
  const { chainId, market } = network;
  await publishProgram(createRelayClient({ urls: network.relays, domain: { chainId, market } }), program, author);
}
