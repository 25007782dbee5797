import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { publishProgram, signProgram } from "@quorate/sdk/internal";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { writeWorkbook } from "../../../../packages/web/app/parts/workbook.ts";
import { reloadWhenSaved } from "../support/drafts.ts";
import type { JobMarket } from "../support/local-market.ts";
import { arrive, looks } from "../support/newcomer.ts";
import { AGREED } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

/** Numbers as text, as they come out of many programs. */
const ROWS = [
  ["Straße", "Stand", "Zähler"],
  ["Am Ufer 1", "5,5", "A"],
  ["Am Ufer 1", "9", "A"],
  ["Mühlweg 2", "1.204,25", "B"],
  ["Mühlweg 2", "1.205,00", "B"],
];
const READINGS = Buffer.from(writeWorkbook(ROWS.map((row) => row.slice(0, 2))));
const WRONG = Buffer.from("meter;reading\nA;5\nA;4\n");

for (const look of looks({ size: "phone", colorScheme: "light" })) {
  test(`a newcomer sees a result with one click: ${look.size}, ${look.colorScheme}, keyboard only`, async ({
    visit,
  }) => {
    const { page, press, sees } = await arrive(visit, look);
    await press("button", "Add it up");
    await expect(page.getByText("East wins with 265.")).toBeVisible();
    await sees("example");
    await press("link", "Let three providers check it");
    await expect(page.getByRole("region", { name: "Result: groups" }).getByText("265")).toBeVisible();
  });
}

for (const look of looks({ size: "phone", colorScheme: "dark" })) {
  test(`a newcomer has three providers check a workbook in seven clicks: ${look.size}, ${look.colorScheme}, keyboard only`, async ({
    visit,
  }) => {
    const { page, press, clicks, sees } = await arrive(visit, look);
    const total = page.getByRole("region", { name: /^Result: / }).getByText("2,409.25");
    await press("link", "Use my own spreadsheet");
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), press("button", "Choose a file")]);
    await chooser.setFiles({ name: "Zähler im Mai.xlsx", mimeType: "application/octet-stream", buffer: READINGS });
    await expect(page.getByRole("region", { name: "Your table" }).getByText("1204.25")).toBeVisible();
    await press("button", "Totals by group");
    await expect(total).toBeVisible();
    await expect(page.getByText("All 4 rows count.")).toBeVisible();
    await sees("table");
    await press("button", "Read it like this");

    await expect(page.getByText("2 of 3 providers must agree")).toBeVisible();
    await sees("price");
    await press("button", "Trust the founding providers");
    await press("button", "Use a test wallet");
    await press("button", /^Pay .+ and start$/);
    await expect(page.getByText(AGREED)).toBeVisible();
    await expect(page.getByText("It matches your own run in this browser.")).toBeVisible();
    await expect(total).toBeVisible();
    expect(clicks()).toBeLessThanOrEqual(7);
    await sees("result");

    const [download] = await Promise.all([page.waitForEvent("download"), press("button", /^CSV$/)]);
    expect(readFileSync(await download.path(), "utf8")).toBe(
      "\ufeffStraße,lines,Stand\r\nAm Ufer 1,2,14.5\r\nMühlweg 2,2,2409.25\r\n",
    );
    await press("button", "Run it again with other data");
    await expect(page.getByRole("heading", { name: "New job" })).toBeVisible();
    await expect(total).toBeVisible();
  });
}

test("a program says what's wrong with a table, and a stranger's program runs too", async ({ visit, market }) => {
  const { page, open } = await visit();
  await open("#/request");
  await page.getByRole("button", { name: "Share a bill" }).click();
  await drop(page, "wrong.csv", WRONG);
  await page.getByRole("textbox", { name: "Price per unit" }).fill("2");
  await expect(page.getByText("wrong.csv, line 3: A shows less than in wrong.csv, line 2.")).toBeVisible();
  await drop(page, "Zähler im Mai.xlsx", Buffer.from(writeWorkbook(ROWS)));
  await expect(page.getByText("Choose a column for “meter”.")).toBeVisible();
  await page.getByLabel("Role of Zähler").selectOption("meter");
  await expect(page.getByLabel("Role of Straße"), "it could be a status").toHaveValue("");
  await expect(page.getByRole("region", { name: "Result: meters" }).getByText("7.00").first()).toBeVisible();

  const name = await publish(market);
  await page.getByRole("button", { name: "Choose something else" }).click();
  await page.getByText("A program that somebody else published").click();
  await page.getByRole("textbox", { name: "Its name" }).fill(name.toUpperCase());
  await page.getByRole("button", { name: "Find" }).click();
  await page.getByRole("button", { name: "Take it" }).click();
  await expect(page.getByText("Nobody else has looked at it")).toBeVisible();
  await reloadWhenSaved(page);
  await page.getByRole("textbox", { name: "side" }).fill("12");
  await expect(page.getByText("144").first()).toBeVisible();
});

test("a browser that asks for German gets it, and can switch to English for good", async ({ visit }) => {
  const visitor = await visit({ language: "de-AT" });
  const { page } = visitor;
  await visitor.open("#/");
  expect(await page.locator("html").getAttribute("lang")).toBe("de");
  await page.getByRole("button", { name: "Zusammenzählen" }).click();
  await expect(page.getByText("East gewinnt mit 265.")).toBeVisible();
  await page.getByRole("link", { name: "Von drei Anbietern prüfen lassen" }).click();
  await expect(page.getByRole("region", { name: "Ergebnis: groups" }).getByText("265")).toBeVisible();

  await page.getByRole("button", { name: "English" }).click();
  await expect(page.getByRole("region", { name: "Result: groups" }).getByText("265")).toBeVisible();
  await visitor.open("#/");
  await expect(page.getByRole("button", { name: "Add it up" })).toBeVisible();
  expect(await page.locator("html").getAttribute("lang")).toBe("en");
});

/** Brings a file, in place of the one before. */
async function drop(page: Page, name: string, buffer: Buffer): Promise<void> {
  await page.locator("input[type=file]").first().setInputFiles({ name, mimeType: "text/csv", buffer });
}

/** Somebody puts a program on the relays. Returns its name, which no other has. */
async function publish({ relays }: JobMarket): Promise<string> {
  const name = `square-${randomInt(1e9)}`;
  const author = privateKeyToAccount(generatePrivateKey());
  const program = await signProgram(
    {
      name,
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
  await publishProgram(relays, program, author);
  return name;
}
