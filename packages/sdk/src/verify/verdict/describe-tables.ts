import { visibleText } from "@quorate/core/internal";
import { sha256 } from "viem";
import { quote } from "../../programs/tables/quote.ts";
import { NO_ORIGINAL, REASONS, type RecordedTable } from "../../programs/tables/record.ts";
import { listReasons, type PreparedFile } from "../../programs/tables/write-record.ts";
import type { ComparedTable } from "../compare/tables.ts";
import type { TableFact, TableWording } from "../wording/tables.ts";
import type { CertificateFact } from "./describe-job.ts";
import { describeReading } from "./describe-reading.ts";

/** Keeps a verdict readable. The sum of the rows still has the others. */
const MAX_LISTED = 200;

/** The lines that say how a table was read. */
export function listTableFacts(table: ComparedTable, wording: TableWording): readonly CertificateFact<string>[] {
  const { extraFile, claimed, read, verified, choices, secondVotes, isCount } = table;
  const known = verified ?? claimed;
  const describeVotes = wording.secondVotes[verified === undefined ? "stated" : "checked"];

  const texts = {
    tableOriginal: describeOriginal(table, wording),
    ...describeReading(choices, { isCount, stale: claimed?.stale }, wording),
    tableNewColumns: claimed?.newColumns?.map(({ column }) => quote(column)).join(", "),
    tableRows: known ? describeRows(known, wording) : "",
    tableSecondVotes: secondVotes ? describeVotes(secondVotes.replaced, secondVotes.voided) : "",
    tableSharedId: known?.sharedId && wording.sharedId(known.sharedId.count, known.sharedId.rows),
    tableExemptRows: known && choices.exemptIds?.length ? String(known.exemptRows ?? 0) : "",
    tableRowsWithoutId: known?.rowsWithoutId ? String(known.rowsWithoutId) : "",
    tableLeftOut: read ? describeLeftOut(read, wording) : "",
  };
  const suffix = extraFile === undefined ? "" : ` (${extraFile})`;
  return Object.entries(texts).flatMap(([id, text]) =>
    text ? { id, label: wording.facts[id as TableFact] + suffix, text: visibleText(text) } : [],
  );
}

function describeOriginal({ claimed, read }: ComparedTable, { original }: TableWording): string {
  const isWithheld = claimed?.original === NO_ORIGINAL;
  if (read === undefined) {
    if (claimed === undefined) return "";
    return isWithheld ? original.withheld : original.stated(claimed.original);
  }

  const hash = sha256(read.original).slice(2);
  const compared = original.compared(hash);
  if (claimed === undefined || claimed.original === hash) return compared;
  if (!isWithheld) return `${compared} ${original.otherFile}`;
  return claimed.leftOut === read.input.report.leftOut.length ? compared : `${compared} ${original.otherRows}`;
}

/** Such as `11 in the file: 7 counted + 4 left out (3 by a filter, 1 as a total)`. */
export function describeRows({ rows, leftOut, reasons = {} }: RecordedTable, wording: TableWording): string {
  const parts = REASONS.flatMap((reason) => (reasons[reason] ? `${reasons[reason]} ${wording.reasons[reason]}` : []));
  return wording.sum(rows, leftOut) + (parts.length === 0 ? "" : ` (${parts.join(", ")})`);
}

/** Lists each filtered value with its count, and every other line by its number. */
export function describeLeftOut(read: PreparedFile, wording: TableWording): string {
  const values = (read.input.filtered ?? []).map(
    ({ column = "", value = "", lines }) => `${quote(column)} = ${quote(value)} (${lines.length})`,
  );
  const lines = [...listReasons(read)]
    .filter(([, reason]) => reason !== "filtered")
    .map(([line, reason]) => `${wording.line(line)} ${wording.reasons[reason]}`);

  const shorten = (items: readonly string[]): readonly string[] =>
    items.length > MAX_LISTED ? [...items.slice(0, MAX_LISTED), "…"] : items;
  return [...shorten(values), ...shorten(lines)].join("; ");
}
