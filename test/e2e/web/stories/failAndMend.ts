import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { toDenseLinkPart } from "@quorate/core";
import { readTable } from "@quorate/tables";
import type { Page } from "playwright-core";
import { lookAtPage } from "../support/looks.ts";
import type { Stage } from "../support/stage.ts";
import { TRUSTED } from "./requestAndWatch.ts";

const BROKEN = 'export default () => { throw new Error("No rate was given."); };';
const MENDED = 'export default ({ files }) => [{ note: "=1+1", line: files.text("may.csv").split("\\n")[1] }];';
const TABLE = Buffer.from("Straße;Stand\r\nMühlweg;10,5\r\n", "latin1");
const SETTLED_TIMEOUT_MS = 240_000;

const linkTo = (name: string, text: string): string => `#/request?code=${toDenseLinkPart({ name, text, args: "" })}`;

/**
 * Somebody opens a shared program, pays though it fails, and is told so while they look elsewhere. They mend it and take the result
 * along. Their second tab has another form all the while.
 *
 * @param stage - Where it is played.
 * @param folder - For pictures; none are written without it.
 */
export async function failAndMend(stage: Stage, folder: string | undefined): Promise<void> {
  const { page, context, open, connect, tab } = await stage.visitor({ wallet: "funded", isFirstVisit: true });
  const look = async (name: string): Promise<void> => {
    if (folder !== undefined) await lookAtPage(page, name, { folder, isThorough: false });
  };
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
  await page.getByRole("region", { name: "Your table may.csv" }).getByText("Mühlweg").waitFor();

  const second = await tab(linkTo("other.lua", ""));
  await second.getByRole("textbox", { name: "Source of other.lua" }).pressSequentially("io.li");
  await second.getByRole("option", { name: /^io\.lines/ }).click();
  await second.getByRole("textbox").getByText('io.lines("table.csv")').waitFor();
  await page.reload();
  await page.getByRole("textbox", { name: "Source of rate.js" }).waitFor();

  await page.getByRole("button", { name: "Next: the price" }).click();
  await page.getByText("Send it without a run here.").click();
  await page.getByRole("button", { name: "Next: the price" }).click();
  for (const name of TRUSTED) await page.getByText(name, { exact: true }).click();
  await page.getByRole("button", { name: /^Pay up to .* and start$/ }).click();
  await page.getByRole("button", { name: "Tell me when it's done" }).click();
  const said = page.getByRole("region", { name: "What the program said" });
  await said.getByText("No rate was given.").waitFor({ timeout: SETTLED_TIMEOUT_MS });
  await page.waitForFunction(
    (news) => document.title === news && sessionStorage.getItem("told") === news,
    "No result: rate.js: may.csv",
  );
  await look("job-failed");

  await page.getByRole("button", { name: "Edit and run again" }).click();
  const editor = page.getByRole("textbox", { name: "Source of rate.js" });
  await editor.press("ControlOrMeta+a");
  await editor.pressSequentially("files.na");
  await page.getByRole("option", { name: /^files\.names\(\)/ }).waitFor();
  await editor.press("ControlOrMeta+a");
  await editor.press("Delete");
  await page.keyboard.insertText(MENDED);
  await page.getByRole("cell", { name: "Mühlweg,10.5" }).waitFor();
  await look("request-own-table");
  const row = { note: "=1+1", line: "Mühlweg,10.5" };
  assert.deepEqual(JSON.parse(String(await download(page, "JSON"))), [row]);
  assert.deepEqual((await readTable(await download(page, "Excel"), { name: "a.xlsx" })).rows, [Object.values(row)]);

  await page.getByRole("button", { name: "Use the original instead" }).click();
  await page.getByText("Your program gets may.csv exactly as it is.").waitFor();
}

async function download(page: Page, name: string): Promise<Buffer> {
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name, exact: true }).click(),
  ]);
  return readFileSync(await file.path());
}
