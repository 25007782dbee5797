import { programOfHash, type ResultSummary, summarizeResult } from "@quorate/programs";
import type { IdentifiedProgram } from "@quorate/sdk/internal/certificates";
import {
  CsvSplitter,
  splitJsonArray,
  splitJsonObject,
  toJsonCell,
  writeForSpreadsheets,
} from "@quorate/tables/internal";
import { DECIMAL_MARK, formatDecimal } from "../lib/format.ts";
import { locale } from "../lib/locale.ts";
import type { DrawResult } from "./entrants.ts";

type Row = Readonly<Record<string, string>>;

/** Rows with the same fields. Names and cells are the text that the program printed. */
export type ResultTable = {
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** The other members of the object that holds the rows. */
  readonly beside: readonly (readonly [name: string, value: string])[];
  /** The rows' key in that object. */
  readonly title: string | undefined;
};

/** Column titles by field name. */
export type Headings = Readonly<Record<string, string | undefined>>;

/** A result, by what it can be shown as. */
export type ShownResult =
  | { readonly kind: "empty" }
  | { readonly kind: "image"; readonly type: string }
  | { readonly kind: "json"; readonly text: string; readonly table: ResultTable | undefined }
  | { readonly kind: "csv"; readonly text: string; readonly table: ResultTable }
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "binary" };

/** First bytes of image formats that every browser shows. SVG is left out because it can carry scripts. */
const images: readonly (readonly [type: string, magic: readonly (number | undefined)[]])[] = [
  ["image/png", [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]],
  ["image/jpeg", [0xff, 0xd8, 0xff]],
  ["image/gif", [0x47, 0x49, 0x46, 0x38]],
  ["image/webp", [0x52, 0x49, 0x46, 0x46, undefined, undefined, undefined, undefined, 0x57, 0x45, 0x42, 0x50]],
  ["image/bmp", [0x42, 0x4d]],
];

/** Larger JSON is shown as text, since parsing it would block the page. */
const MAX_JSON_BYTES = 8 * 1024 * 1024;

/** Longer tables are truncated. */
export const MAX_ROWS = 500;

/** Longer texts are truncated. */
export const MAX_CHARACTERS = 100_000;

/** Finds out what a result can be shown as, from its bytes alone. */
export function classifyResult(bytes: Uint8Array): ShownResult {
  if (bytes.length === 0) return { kind: "empty" };
  const image = images.find(([, magic]) => magic.every((byte, index) => byte === undefined || bytes[index] === byte));
  if (image !== undefined && !isText(bytes)) return { kind: "image", type: image[0] };
  const text = decode(bytes);
  if (text === undefined || hasControls(text)) return { kind: "binary" };
  if (bytes.length <= MAX_JSON_BYTES && /^\s*[[{]/.test(text)) {
    try {
      JSON.parse(text);
      return { kind: "json", text, table: findTable(text) };
    } catch {
      // Text that begins like JSON.
    }
  }
  const table = bytes.length <= MAX_JSON_BYTES ? parseCsvTable(text) : undefined;
  return table === undefined ? { kind: "text", text } : { kind: "csv", text, table };
}

/** Parses CSV with a header row and rows of equal length. Cells stay exactly as they were written. */
function parseCsvTable(text: string): ResultTable | undefined {
  try {
    const [columns = [], ...lines] = new CsvSplitter(",").push(text, true).map(({ cells }) => cells);
    // Sentences have a space after their commas, and a comma between digits is part of a number.
    const hasNames =
      !/^.*(, |\d,\d)/.test(text) && !columns.some(isNumeric) && new Set(columns).size === columns.length;
    if (!hasNames || columns.length < 2 || lines.some(({ length }) => length !== columns.length)) return undefined;
    const rows = lines.map((cells) => new Map(columns.map((name, n) => [name, cells[n] ?? ""])));
    return toTable(rows, String);
  } catch {
    // Text with stray quotes.
    return undefined;
  }
}

function decode(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

function isText(bytes: Uint8Array): boolean {
  const text = decode(bytes);
  return text !== undefined && !hasControls(text);
}

/** Whether a text has control characters other than tabs, line endings and form feeds. */
function hasControls(text: string): boolean {
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code < 0x20 && code !== 0x09 && code !== 0x0a && code !== 0x0c && code !== 0x0d) return true;
  }
  return false;
}

/**
 * Rows of a JSON value: a list of objects, or the one list of objects in an object.
 *
 * @returns Undefined if it isn't a table.
 */
export function findTable(json: string): ResultTable | undefined {
  const members = splitJsonObject(json);
  if (members === undefined) return parseJsonRows(json);

  const [only, ...others] = [...members].flatMap(([title, source]) => {
    const table = parseJsonRows(source);
    return table === undefined ? [] : [{ ...table, title }];
  });
  if (only === undefined || others.length > 0) return undefined;

  const beside = [...members].filter(([name]) => name !== only.title);
  return { ...only, beside: beside.map(([name, source]) => [name, toJsonCell(source)]) };
}

function parseJsonRows(json: string): ResultTable | undefined {
  const rows = splitJsonArray(json)?.map(splitJsonObject);
  return rows?.every((row) => row !== undefined) ? toTable(rows, toJsonCell) : undefined;
}

function toTable(
  list: readonly ReadonlyMap<string, string>[],
  toCell: (source: string) => string,
): ResultTable | undefined {
  const columns = [...new Set(list.flatMap((row) => [...row.keys()]))];
  if (columns.length === 0 || columns.length > 24) return undefined;

  const rows = list.map((row) => Object.fromEntries([...row].map(([name, source]) => [name, toCell(source)])));
  return { columns, rows, beside: [], title: undefined };
}

/** A missing cell is empty, even in a column named `constructor`. */
export function getCell(row: Row | undefined, column: string): string {
  const cell = row?.[column];
  return typeof cell === "string" ? cell : "";
}

/** A ready program's summary, with the winners of a count or a draw. */
export type Summary = ResultSummary & { readonly election?: ElectionResult; readonly draw?: DrawResult };

/** What a count's chart needs besides its votes. */
export type ElectionResult = {
  readonly elected: readonly string[];
};

/** Only a ready program that was identified by its hash gets a summary: any script can print the same fields. */
export function summarize(program: IdentifiedProgram | undefined, bytes: Uint8Array): Summary | undefined {
  if (program?.kind !== "ready") return undefined;
  const summary = summarizeResult(program.sha256, bytes, { args: program.args, locale, formatNumber: formatDecimal });
  const name = programOfHash(program.sha256)?.name;
  if (summary === undefined || (name !== "draw" && name !== "stv")) return summary;

  // A result that has a summary has these fields.
  const { elected, winners, names } = JSON.parse(new TextDecoder().decode(bytes));
  if (name === "stv") return { ...summary, ...(summary.votes && { table: summary.votes }), election: { elected } };

  const won = winners.map((winner: { name: unknown }) => String(winner.name));
  return { ...summary, draw: { winners: won, listLength: Number(names) } };
}

/** A table as it's displayed. */
export type DisplayTable = {
  readonly columns: readonly { readonly field: string; readonly title: string; readonly isNumber: boolean }[];
  readonly rows: ResultTable["rows"];
  readonly formatCell: (cell: string, field: string) => string;
  /** Bars are named by `x`, or else numbered. The reader picks one of `y`. */
  readonly chart: { readonly x: string | undefined; readonly y: readonly string[] } | undefined;
  readonly rounds?: Summary["rounds"];
  readonly election?: Summary["election"];
};

/** More bars than this can't be read. */
const MAX_BARS = 60;

/** Lays out a custom program's table. Only alignment and the chart's axes are guessed: all text stays as printed. */
export function guessDisplay({ columns, rows }: Pick<ResultTable, "columns" | "rows">): DisplayTable {
  const isNumber = (cell: string): boolean => isNumeric(cell.replace(/e[+-]?\d\d?$/i, ""));
  const numbers = columns.filter((field) => rows.every((row) => isNumber(getCell(row, field))));
  const unique = columns.filter((field) => new Set(rows.map((row) => row[field])).size === rows.length);

  const x = unique.find((field) => !numbers.includes(field)) ?? unique.find((field) => field !== numbers.at(-1));
  const y = numbers.filter((field) => field !== x);
  return {
    columns: columns.map((field) => ({ field, title: field, isNumber: numbers.includes(field) })),
    rows,
    formatCell: (cell) => cell,
    chart: y.length > 0 && canChart(rows) ? { x, y } : undefined,
  };
}

/** Lays out a ready program's table as the program describes it. */
export function describeDisplay(
  { table, chart, rounds, election }: Summary,
  headings?: Headings,
): DisplayTable | undefined {
  if (table === undefined || table.rows.length === 0) return undefined;
  const { fields } = table;
  const rows = table.rows.map((cells) => Object.fromEntries(fields.map(({ name }, n) => [name, cells[n] ?? ""])));
  const places = new Map(fields.filter(({ isNumber }) => isNumber).map(({ name }) => [name, countPlaces(rows, name)]));
  return {
    columns: fields.map(({ name, isNumber }, n) => ({
      field: name,
      title: getHeading(headings, name) ?? table.columns[n] ?? name,
      isNumber,
    })),
    rows,
    formatCell: (cell, field) => (places.has(field) && isNumeric(cell) ? formatDecimal(cell, places.get(field)) : cell),
    chart: chart !== undefined && canChart(rows) ? { x: chart.x, y: [chart.y] } : undefined,
    rounds,
    election,
  };
}

function canChart({ length }: ResultTable["rows"]): boolean {
  return length >= 2 && length <= MAX_BARS;
}

/** Programs write exact amounts as text. Digits with a zero in front are a code, such as a ZIP code. */
export function isNumeric(cell: string | undefined): boolean {
  return /^-?(0|[1-9]\d*)(\.\d+)?$/.test(cell ?? "");
}

/**
 * Names and values of a JSON object that holds nothing else.
 *
 * @returns Undefined when it holds lists or objects, or more values than a table shows.
 */
export function findValues(json: string): ResultTable["beside"] | undefined {
  const members = [...(splitJsonObject(json) ?? [])];
  const isFlat = members.every(([, source]) => !/^[[{]/.test(source));
  if (!isFlat || members.length === 0 || members.length > MAX_ROWS) return undefined;
  return members.map(([name, source]) => [name, toJsonCell(source)]);
}

/** Single values as a table of one row, for spreadsheets. */
export function toSingleRow(json: string): Pick<ResultTable, "columns" | "rows"> | undefined {
  const facts = findValues(json);
  return facts && { columns: facts.map(([name]) => name), rows: [Object.fromEntries(facts)] };
}

/** A table as rows of text, for spreadsheets. */
export function toCells(
  { columns, rows }: Pick<ResultTable, "columns" | "rows">,
  headings: Headings = {},
): readonly (readonly string[])[] {
  return [
    columns.map((column) => getHeading(headings, column) ?? column),
    ...rows.map((row) => columns.map((column) => getCell(row, column))),
  ];
}

/** For each column of a ready program's export, whether it may be written as numbers: all but its declared labels. */
export function findNumberColumns(columns: readonly string[], { table }: ResultSummary): readonly boolean[] {
  return columns.map((column) => table?.fields.find(({ name }) => name === column)?.isNumber ?? true);
}

/**
 * Rows as CSV for spreadsheets.
 *
 * @param rows - From {@link toCells}.
 * @param numberColumns - From {@link findNumberColumns}. Without it, the file is the same in every language.
 */
export function toCsv(
  rows: readonly (readonly string[])[],
  numberColumns?: readonly boolean[],
  decimalMark: string = DECIMAL_MARK,
): string {
  // Spreadsheets recognize UTF-8 by the byte order mark.
  return `\ufeff${writeForSpreadsheets(rows, numberColumns === undefined ? "." : decimalMark, numberColumns)}`;
}

/** The file extension for downloading a result. */
export function getExtension(shown: ShownResult): string {
  switch (shown.kind) {
    case "image":
      return shown.type.slice("image/".length).replace("jpeg", "jpg");
    case "json":
    case "csv":
      return shown.kind;
    case "text":
      return "txt";
    case "empty":
    case "binary":
      return "bin";
    default:
      return shown satisfies never;
  }
}

/** A column's other name, if it has one. */
function getHeading(headings: Headings | undefined, column: string): string | undefined {
  return headings !== undefined && Object.hasOwn(headings, column) ? headings[column] : undefined;
}

/** The decimal places to show: two for a column that looks like money, or else none. */
function countPlaces(rows: ResultTable["rows"], column: string): number {
  const places = rows.map((row) => (isNumeric(row[column]) ? (String(row[column]).split(".")[1]?.length ?? 0) : 3));
  return places.includes(2) && places.every((each) => each <= 2) ? 2 : 0;
}
