// The pay button appears only for content that has run in this browser.

import { checkPage } from "../support/looks.ts";
import { holdRequests } from "../support/network.ts";
import { getPayButton } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

const file = (name: string, text: string) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });

test("a job can't be paid while its preview is running, or after a change has broken it", async ({ visit }) => {
  const { page, open, connect } = await visit({ wallet: "funded" });
  await open("#/request");
  await connect();
  const release = await holdRequests(page, (request) => request.url().includes("run.worker"));
  await page.locator("input[type=file]").setInputFiles(file("one.js", "export default () => 1;"));
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await expect(page.getByRole("button", { name: "Waiting for the preview" })).toBeDisabled();
  await expect(getPayButton(page)).toHaveCount(0);
  release();
  await expect(getPayButton(page)).toBeEnabled();

  await page.getByRole("button", { name: "Arguments, input and limits" }).click();
  await page.getByRole("textbox", { name: "Memory" }).fill("much");
  await page.getByRole("button", { name: "Arguments, input and limits" }).click();
  await page.getByRole("button", { name: "Complete the form" }).click();
  await expect(page.getByRole("textbox", { name: "Memory" })).toBeFocused();
  await expect(getPayButton(page)).toHaveCount(0);
});

test("one press gives a program the limits that it needs", async ({ visit }) => {
  const { page, open, connect } = await visit({ wallet: "funded" });
  await open("#/request");
  await connect();
  await page.locator("input[type=file]").setInputFiles(file("large.js", "print(new Uint8Array(250e6).length);"));
  await page.getByRole("button", { name: "Trust the founding providers" }).click();

  await page.getByRole("button", { name: "Raise the limits as needed" }).click();
  await expect(getPayButton(page)).toBeEnabled();
  await page.getByRole("button", { name: "Arguments, input and limits" }).click();
  await expect(page.getByRole("textbox", { name: "Memory" })).toHaveValue("512");
});

test("a table of inputs can't be paid while it's being read, and the card then starts its preview", async ({
  visit,
}) => {
  const { page, open, connect } = await visit({ wallet: "funded" });
  const release = await holdRequests(page, (request) => request.url().includes("/read-tasks"));
  await open("#/request");
  await connect();
  const files = [file("rates.csv", "rate\n1\n2\n"), file("echo.js", "export default ({ args }) => args[0];")];
  await page.locator("input[type=file]").first().setInputFiles(files);
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await page.getByRole("button", { name: "Run it for each line or file" }).click();
  await page.getByText("For each line of a table").click();
  await page.getByRole("button", { name: "rates.csv", exact: true }).click();
  await expect(page.getByRole("button", { name: "Reading your files" })).toBeDisabled();
  release();
  await page.getByRole("button", { name: "Run the free preview first" }).click();
  await expect(page.getByText("2 runs, in 1 job")).toBeVisible();
  await expect(getPayButton(page)).toBeEnabled();
});

test("the editor stands above its result and logs, and an empty result isn't sold unasked", async ({ visit }) => {
  const { page, open } = await visit({ wallet: { isConnected: true } });
  await open("#/request");
  await page.getByRole("button", { name: "Write a program" }).click();
  await page.getByRole("button", { name: "Trust the founding providers" }).click();

  const editor = page.getByRole("textbox", { name: "Source of program.js" });
  const logs = page.getByRole("region", { name: "Logs" });
  await expect(page.getByRole("cell", { name: "2653" })).toBeVisible();
  await expect(logs).toContainText("Files:");
  const [code, output] = await Promise.all([editor.boundingBox(), logs.boundingBox()]);
  expect(output?.y).toBeGreaterThan((code?.y ?? 0) + (code?.height ?? 0));
  await checkPage(page, "editor");

  await editor.fill('console.error("only a log");');
  await expect(logs).toContainText("only a log");
  await expect(page.getByRole("button", { name: "The result is empty" })).toBeVisible();
  await expect(getPayButton(page)).toHaveCount(0);
});
