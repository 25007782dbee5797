import { expect, type Page } from "@playwright/test";

const PYTHON = `import csv, sys

rate = float(sys.argv[1].removeprefix("rate="))
with open("readings.csv", newline="") as file:
    print(round(sum(float(row["value"]) for row in csv.DictReader(file)) * rate, 2))
`;
const TABLE = "rate;name\r\n0.5;half\r\nmuch;typo\r\n2;double\r\n10;ten\r\n";

/** A program, and a limit at which two of its tasks fit into a job. A job has room for four times what a task uses. */
const PROGRAMS = {
  // A task takes nearly 100 million steps, and one task fails.
  "analysis.py": { source: PYTHON, limit: "Compute limit", value: "960" },
  // Much faster, with no interpreter to upload. A result takes about 1.8 KiB of the archive.
  "analysis.js": { source: 'print("x".repeat(1_000));', limit: "Output", value: "18" },
} as const;

/** A text file to upload. */
export const file = (name: string, text: string): { name: string; mimeType: string; buffer: Buffer } => ({
  name,
  mimeType: "text/plain",
  buffer: Buffer.from(text),
});

/** Fills in the request form for four tasks in two jobs. */
export async function fillBatch(page: Page, program: keyof typeof PROGRAMS): Promise<void> {
  const { source, limit, value } = PROGRAMS[program];
  await page
    .locator("input[type=file]")
    .first()
    .setInputFiles([file("params.csv", TABLE), file(program, source), file("readings.csv", "day,value\n1,2.5\n2,4\n")]);
  await page.getByRole("button", { name: "Run it for each line or file" }).click();
  await page.getByText("For each line of a table").click();
  await page.getByRole("button", { name: "params.csv", exact: true }).click();
  await expect(page.getByText(`${program} rate=0.5 name=half`)).toBeVisible();
  await page.getByRole("button", { name: "Arguments, input and limits" }).click();
  await page.getByRole("textbox", { name: limit }).fill(value);
  await page.getByRole("button", { name: "Run it here" }).click();
  await expect(page.getByText("It runs.")).toBeVisible();
  await page.getByRole("button", { name: "Advanced" }).click();
  await page.getByLabel("Maximum price per provider").fill("150");
  await page.getByLabel("Spare providers", { exact: true }).fill("0");
  await expect(page.getByText("4 runs, in 2 jobs")).toBeVisible();
}
