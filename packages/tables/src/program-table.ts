// What a ready program reads in the bytes that it gets. Its own code splits them, so the host can't find another table.
import { utf8 } from "@quorate/core/internal";
import { nameKey, type ProgramColumn, splitLines } from "@quorate/programs/internal";
import { findColumn } from "./columns.ts";
import type { UsedColumn } from "./internal/columns/require-comparable.ts";
import type { RawRow } from "./internal/formats/split-csv.ts";
import type { TableProgram } from "./prepare-types.ts";
import type { Cells } from "./read-table.ts";

const DAMAGED = "\uFFFD";

/** Where a ready program finds the names of its columns, and what it divides them by. */
export type ProgramHeading = { readonly header: number; readonly delimiter: string; readonly names: readonly string[] };

/** Undefined if a ready program would find no heading. */
export function readProgramHeading(bytes: Uint8Array): ProgramHeading | undefined {
  const rows: RawRow[] = [];
  const delimiter = splitLines(bytes, (row) => rows.push(row) > 0);

  const [heading] = rows;
  if (heading === undefined || delimiter === undefined) return undefined;
  return { header: heading.line, delimiter, names: heading.cells.map((cell) => cell.trim()) };
}

/** The trimmed cells that a ready program reads, with the heading first. Empty if it can't split the bytes. */
export function readProgramRows(
  bytes: Uint8Array,
  limit: number = Number.POSITIVE_INFINITY,
): readonly (readonly string[])[] {
  const rows: (readonly string[])[] = [];
  const delimiter = splitLines(bytes, ({ cells }) => rows.push(cells.map((cell) => cell.trim())) >= limit);
  return delimiter === undefined ? [] : rows;
}

/**
 * Whether a file is CSV of the kind that programs get as it is. A draw depends on its list's bytes, so this must never
 * accept more files.
 */
export function isPlainCsv({ bytes, rows, source }: Cells): boolean {
  const { format, encoding, delimiter = "", headerLine } = source.known;
  if (format !== "csv" || encoding !== "utf-8" || headerLine === 0 || source.leftOut.length > 0) return false;
  if (bytes.includes(0) || (rows[0]?.line ?? 0) < headerLine) return false;

  const text = new TextDecoder().decode(bytes);
  const undamaged = text.includes(DAMAGED) ? utf8(text.replaceAll(DAMAGED, "?")) : bytes;
  // A directive in quotes only passes for a table with commas.
  const own = /^"sep=[,;\t]"[ \t]*[\r\n]/i.test(text) ? "," : (readProgramHeading(undamaged)?.delimiter ?? ",");
  const needsDelimiter = source.names.length > 1 || text.includes(own) || text.includes(delimiter);
  if (own !== delimiter && needsDelimiter) return false;

  const isUnescaped = (cell: string): boolean => hasOddQuotes(cell) && !text.includes(cell.replaceAll('"', '""'));
  return !rows.some(({ cells }) => cells.some(isUnescaped));
}

/** Whether a program finds the same heading in a plain file as was read here, the same columns, and the same rows. */
export function isReadAlike(
  cells: Cells,
  { version }: TableProgram,
  needed: readonly ProgramColumn[],
  used: readonly UsedColumn[],
): boolean {
  // A ready program refuses a damaged character, also in a copy.
  const text = new TextDecoder().decode(cells.bytes);
  if (text.includes(DAMAGED)) return true;

  const isFirstVersion = version === "1.0";
  if (isFirstVersion && joinsLines(text, cells)) return false;

  // Later versions also take `Tic kets` for their column `tickets`.
  const toKey = isFirstVersion ? (name: string): string => name.toLowerCase() : nameKey;
  const chosen = new Set(used.map(({ as }) => toKey(as)));
  const others = (readProgramHeading(cells.bytes)?.names ?? []).map(toKey).filter((key) => !chosen.has(key));
  return !others.some((key) => findColumn(needed, key)) && hasSameCells(cells, used);
}

function hasSameCells({ bytes, columns, rows, source }: Cells, used: readonly UsedColumn[]): boolean {
  const places = used.map(({ column }) => columns.indexOf(column));
  const heading = { line: source.known.headerLine, cells: source.names };
  const isSameRow = (read: RawRow, own: RawRow | undefined): boolean =>
    read.line === own?.line && places.every((place) => isSameCell(read.cells[place], own.cells[place]));

  let matched = 0;
  let differs = false;
  const delimiter = splitLines(bytes, (row) => {
    differs = !isSameRow(row, matched === 0 ? heading : rows[matched - 1]);
    matched += 1;
    return differs;
  });
  return delimiter !== undefined && !differs && matched === rows.length + 1;
}

function isSameCell(read = "", own = ""): boolean {
  return read === own || read.trim() === own.normalize("NFC").replace(/\r\n?/g, "\n").trim();
}

/** Version 1.0 ends a row at the first line break after an even number of quotes, wherever they stand. */
function joinsLines(text: string, { rows, source }: Cells): boolean {
  if (!text.includes('"')) return false;

  const starts = new Set([source.known.headerLine, ...rows.map(({ line }) => line)]);
  let isOpen = false;
  return text.split(/\r\n|\r|\n/).some((line, index) => {
    const isInTable = index + 1 >= source.known.headerLine && /[^\s",;]/.test(line);
    const isMisplaced = isInTable && isOpen === starts.has(index + 1);
    isOpen = isOpen !== hasOddQuotes(line);
    return isMisplaced;
  });
}

function hasOddQuotes(text: string): boolean {
  return text.includes('"') && text.split('"').length % 2 === 0;
}
