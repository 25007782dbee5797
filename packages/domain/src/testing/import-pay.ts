import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ImportMapping } from "../internal/import/mapping.ts";
import type { ImportReport } from "../internal/import/report.ts";
import { applyImport, type ImportCommand } from "../internal/operations.ts";
import { day, mapping, startS, type World } from "./world.ts";

/** Imports each reference's pay, without a last day, into a running agent. */
export function importPay(
  { dataDir, state }: World,
  pay: Readonly<Record<string, number | "">>,
  { lists = "changes", ...settings }: Partial<ImportCommand> & Pick<ImportMapping, "lists"> = {},
): Promise<ImportReport> {
  const path = join(dataDir, "pay.csv");
  const rows = Object.entries(pay).map((cells) => `${cells.join()},${day(startS - 30 * 86_400)},,3\n`);
  writeFileSync(path, `employee,income,from,until,budget\n${rows.join("")}`);

  const command = { source: { format: "csv", path }, mapping: { ...mapping, lists } } as const;
  return applyImport(state, { ...command, ...settings }, new AbortController().signal).finally(() => rmSync(path));
}
