import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { toDenseLinkPart } from "@quorate/core/internal";
import { readTable } from "@quorate/tables";
import { reloadWhenSaved } from "../support/drafts.ts";
import { savePicture } from "../support/looks.ts";
import { selectProviders } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

const BROKEN = 'export default () => { throw new Error("No rate was given."); };';
const MENDED = 'export default ({ files }) => [{ note: "=1+1", line: files.text("may.csv").split("\\n")[1] }];';
const NEWER_SYNTAX = "type Row = dict\nprint(Row, 3 ** 13)";
const TABLE = Buffer.from("Straße;Stand\r\nMühlweg;10,5\r\n", "latin1");

const linkTo = (name: string, text: string): string => `#/request?code=${toDenseLinkPart({ name, text, args: "" })}`;

test("a program from a link fails at three providers, says why, and is fixed in the editor", async ({
  visit,
  chain,
}) => {
  const { page, context, open, connect, tab } = await visit({ wallet: "funded" });
  await context.addInitScript(() => {
    document.hasFocus = () => false;
    const notify = function (this: unknown, title: string) {
      sessionStorage.setItem("told", title);
    };
    Object.assign(window, {
      Notification: Object.assign(notify, { permission: "default", requestPermission: async () => "granted" }),
    });
  });
  await open(linkTo("rate.js", BROKEN));
  await connect();
  await page.locator("input[type=file]").setInputFiles({ name: "may.csv", mimeType: "text/csv", buffer: TABLE });
  await page.getByRole("button", { name: "Straße, Mühlweg" }).click();
  await expect(page.getByRole("region", { name: "Your table may.csv" }).getByText("Mühlweg")).toBeVisible();

  const second = await tab(linkTo("other.lua", ""));
  await second.getByRole("textbox", { name: "Source of other.lua" }).pressSequentially("io.li");
  await second.getByRole("option", { name: /^io\.lines/ }).click();
  await expect(second.getByRole("textbox").getByText('io.lines("table.csv")')).toBeVisible();
  await reloadWhenSaved(page);
  await expect(page.getByRole("textbox", { name: "Source of rate.js" })).toBeVisible();

  await selectProviders(page);
  await expect(page.getByRole("button", { name: "The preview failed" })).toBeVisible();
  await page.getByText("Send it without a successful preview.").click();
  await chain.pauseAfterNextTransaction(page);
  await page.getByRole("button", { name: /^Pay .+ and start$/ }).click();
  await page.getByRole("button", { name: "Tell me when it's done" }).click();
  await chain.resume();
  const logs = page.getByRole("region", { name: "Logs" });
  await expect(logs.getByText("No rate was given.")).toBeVisible();
  await page.waitForFunction(
    (news) => document.title === news && sessionStorage.getItem("told") === news,
    "No result: rate.js: may.csv",
  );
  await savePicture(page, "job-failed");

  await page.getByRole("button", { name: "Edit and run again" }).click();
  const editor = page.getByRole("textbox", { name: "Source of rate.js" });
  await editor.press("ControlOrMeta+a");
  await editor.pressSequentially("files.na");
  await expect(page.getByRole("option", { name: /^files\.names\(\)/ })).toBeVisible();
  await editor.press("ControlOrMeta+a");
  await editor.press("Delete");
  await page.keyboard.insertText(MENDED);
  await expect(page.getByRole("cell", { name: "Mühlweg,10.5" })).toBeVisible();
  await savePicture(page, "request-own-table");
  const row = { note: "=1+1", line: "Mühlweg,10.5" };
  expect(JSON.parse(String(await download(page, "JSON")))).toStrictEqual([row]);
  expect((await readTable(await download(page, "Excel"), { name: "a.xlsx" })).rows).toStrictEqual([Object.values(row)]);

  await page.getByRole("button", { name: "Use the original instead" }).click();
  await expect(page.getByText("Your program gets may.csv exactly as it is.")).toBeVisible();
});

test("providers get a script's module and its data under their own names, and a syntax error is shown", async ({
  visit,
}) => {
  const { page, open, connect } = await visit({ wallet: "funded" });
  await open(linkTo("sum.js", "let sold = ;"));
  await connect();
  await expect(page.getByRole("region", { name: "Logs" })).toContainText("sum.js can't run: Unexpected token (1:11)");

  const files = { "May sales.json": "350", "label.ts": 'export const label: string = "Sold:";' };
  const uploads = Object.entries(files).map(([name, text]) => ({ name, mimeType: "", buffer: Buffer.from(text) }));
  await page.locator("input[type=file]").setInputFiles(uploads);
  await expect(page.getByRole("button", { name: "Remove label.ts" })).toBeVisible();
  await page.getByRole("textbox", { name: "Source of sum.js" }).press("ControlOrMeta+a");
  await page.keyboard.insertText('console.log(require("./label.ts").label, quorate.files.text("May sales.json"))');
  await expect(page.getByText("Sold: 350").first()).toBeVisible();
  await savePicture(page, "request-own-files");

  await selectProviders(page);
  await page.getByRole("button", { name: /^Pay .+ and start$/ }).click();
  await expect(page.getByRole("textbox", { name: "Source of sum.js" })).toBeHidden();
  await expect(page.getByText("Sold: 350").first()).toBeVisible();
});

async function download(page: Page, name: string): Promise<Buffer> {
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name, exact: true }).click(),
  ]);
  return readFileSync(await file.path());
}

test("a script is paid for on Python 3.13, without downloading pandas", async ({ visit }) => {
  // Relays are asked whether they have the interpreter, and the browser notes each no.
  const { page, context, open, connect } = await visit({ wallet: "funded", expectsConsole: /status of 404/ });
  const interpreters = new Set<string>();
  context.on("request", (request) => {
    for (const name of request.url().match(/python-.*(?=\.wasm)/) ?? []) interpreters.add(name);
  });

  await open(linkTo("alias.py", NEWER_SYNTAX));
  await connect();
  await page.getByRole("button", { name: "Run it here" }).click();
  await expect(page.getByText("Row 1594323").first()).toBeVisible();

  await reloadWhenSaved(page);
  await selectProviders(page);
  await page.getByRole("button", { name: /^Pay .+ and start$/ }).click();
  await expect(page.getByText("3 of 3 providers agreed").first()).toBeVisible();
  await expect(page.getByText("Row 1594323").first()).toBeVisible();
  expect([...interpreters]).toStrictEqual(["python-3.13.5"]);
});
