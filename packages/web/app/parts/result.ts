import { type ResultSummary, summarizeResult } from "@quorate/programs";
import type { IdentifiedProgram } from "@quorate/sdk";
import { CsvSplitter, writeForSpreadsheets } from "@quorate/tables";
import { DECIMAL_MARK, formatDecimal } from "../lib/format.ts";
import { locale } from "../lib/locale.ts";

/** A JSON value. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/** Rows with the same fields. */
export type ResultTable = {
  readonly columns: readonly string[];
  readonly rows: readonly { readonly [name: string]: Json }[];
  /** The other members of the object that holds the rows. */
  readonly beside: readonly (readonly [name: string, value: Json])[];
  /** The rows' key in that object. */
  readonly title: string | undefined;
};

/** Column titles by field name. */
export type Headings = Readonly<Record<string, string | undefined>>;

/** A result, by what it can be shown as. */
export type ShownResult =
  | { readonly kind: "empty" }
  | { readonly kind: "image"; readonly type: string }
  | { readonly kind: "json"; readonly value: Json; readonly text: string; readonly table: ResultTable | undefined }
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
  if (image !== undefined && !(image[0] === "image/bmp" && isText(bytes))) return { kind: "image", type: image[0] };
  const text = decode(bytes);
  if (text === undefined || hasControls(text)) return { kind: "binary" };
  if (bytes.length <= MAX_JSON_BYTES && /^\s*[[{]/.test(text)) {
    try {
      const rounded = JSON.parse(text) as Json;
      const exact = quoteLongNumbers(text);
      const value = exact === text ? rounded : (JSON.parse(exact) as Json);
      const shown = exact === text ? JSON.stringify(value, null, 2) : text;
      return { kind: "json", value, text: shown, table: findTable(value) };
    } catch {
      // Text that begins like JSON.
    }
  }
  const table = bytes.length <= MAX_JSON_BYTES ? parseCsvTable(text) : undefined;
  return table === undefined ? { kind: "text", text } : { kind: "csv", text, table };
}

/** In valid JSON, turns large numbers that would lose digits into strings. */
function quoteLongNumbers(json: string): string {
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => {
    const isLarge = /^-?\d{10,}(\.\d+)?$/.test(token);
    return isLarge && String(Number(token)) !== token.replace(/\.0+$|(\.\d*[1-9])0+$/, "$1") ? `"${token}"` : token;
  });
}

/** What pandas, SQLite and others print: names, then lines with as many cells. Cells stay exactly as they were written. */
function parseCsvTable(text: string): ResultTable | undefined {
  try {
    const [columns = [], ...lines] = new CsvSplitter(",").push(text, true).map(({ cells }) => cells);
    // Sentences have a space after their commas.
    const hasNames = !/^.*, /.test(text) && !columns.some(isNumeric) && new Set(columns).size === columns.length;
    if (!hasNames || columns.length < 2 || lines.some(({ length }) => length !== columns.length)) return undefined;
    const rows = lines.map((cells) => Object.fromEntries(columns.map((name, n) => [name, cells[n] ?? ""])));
    return toTable(rows, undefined, []);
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

/** Control characters that no text has: all but tab, line ends and form feed. */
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
export function findTable(value: Json): ResultTable | undefined {
  if (isList(value)) return toTable(value, undefined, []);
  if (!isRecord(value)) return undefined;
  const lists = Object.entries(value).filter(([, part]) => isList(part) && toTable(part, undefined, []) !== undefined);
  const [only] = lists;
  if (lists.length !== 1 || only === undefined) return undefined;
  const [title, list] = only;
  return toTable(
    list as readonly Json[],
    title,
    Object.entries(value).filter(([name]) => name !== title),
  );
}

function toTable(
  list: readonly Json[],
  title: string | undefined,
  beside: readonly (readonly [string, Json])[],
): ResultTable | undefined {
  if (list.length === 0 || !list.every(isRecord)) return undefined;
  const columns = [...new Set(list.flatMap((row) => Object.keys(row)))];
  if (columns.length === 0 || columns.length > 24) return undefined;
  return { columns, rows: list, beside, title };
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}

function isRecord(value: Json): value is { readonly [name: string]: Json } {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Only a ready program that was identified by its hash gets a summary: any script can print the same fields. */
export function summarize(program: IdentifiedProgram | undefined, bytes: Uint8Array): ResultSummary | undefined {
  if (program?.kind !== "ready") return undefined;
  return summarizeResult(program.sha256, bytes, { locale, formatNumber: formatDecimal });
}

/** A table as it's displayed. */
export type DisplayTable = {
  readonly columns: readonly { readonly field: string; readonly title: string; readonly isNumber: boolean }[];
  readonly rows: ResultTable["rows"];
  readonly formatCell: (value: Json | undefined, field: string) => string;
  /** Bars are named by `x`, or else numbered. The reader picks one of `y`. */
  readonly chart: { readonly x: string | undefined; readonly y: readonly string[] } | undefined;
};

/** More bars than this can't be read. */
const MAX_BARS = 60;

/** Lays out a custom program's table by what its cells look like. */
export function guessDisplay(table: Pick<ResultTable, "columns" | "rows">): DisplayTable {
  const { columns, rows } = table;
  const numbers = columns.filter((field) => rows.every((row) => isNumeric(row[field])));
  const x = columns.find(
    (field) =>
      new Set(rows.map((row) => row[field])).size === rows.length &&
      rows.every((row) => typeof row[field] === "string"),
  );
  const y = numbers.filter((field) => field !== x);
  const places = new Map(columns.map((field) => [field, countPlaces(rows, field)]));
  return {
    columns: columns.map((field) => ({ field, title: humanizeField(field), isNumber: numbers.includes(field) })),
    rows,
    formatCell: (value, field) => formatValue(value, places.get(field)),
    chart: y.length > 0 && canChart(rows) ? { x, y } : undefined,
  };
}

/** Lays out a ready program's table as the program describes it. */
export function describeDisplay({ table, chart }: ResultSummary, headings?: Headings): DisplayTable | undefined {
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
    formatCell: (value, field) =>
      places.has(field) && isNumeric(value) ? formatDecimal(String(value), places.get(field)) : String(value),
    chart: chart !== undefined && canChart(rows) ? { x: chart.x, y: [chart.y] } : undefined,
  };
}

function canChart({ length }: ResultTable["rows"]): boolean {
  return length >= 2 && length <= MAX_BARS;
}

/** Programs write exact amounts as text. Digits with a zero in front are a code, such as a ZIP code. */
export function isNumeric(value: Json | undefined): boolean {
  return typeof value === "number" || (typeof value === "string" && /^-?(0|[1-9]\d*)(\.\d+)?$/.test(value));
}

/**
 * Names and values of a JSON object that holds nothing else.
 *
 * @returns Undefined when it holds lists or objects, or more values than a table shows.
 */
export function findValues(value: Json): readonly (readonly [name: string, value: Json])[] | undefined {
  if (!isRecord(value)) return undefined;
  const entries = Object.entries(value);
  return entries.length > 0 &&
    entries.length <= MAX_ROWS &&
    entries.every(([, part]) => typeof part !== "object" || part === null)
    ? entries
    : undefined;
}

/** Single values as a table of one row, for spreadsheets. */
export function toSingleRow(value: Json): Pick<ResultTable, "columns" | "rows"> | undefined {
  const facts = findValues(value);
  return facts && { columns: facts.map(([name]) => name), rows: [Object.fromEntries(facts)] };
}

/** A table as rows of text, for spreadsheets. */
export function toCells(
  { columns, rows }: Pick<ResultTable, "columns" | "rows">,
  headings: Headings = {},
): readonly (readonly string[])[] {
  const toText = (value: Json | undefined): string =>
    value === undefined || value === null ? "" : typeof value === "object" ? JSON.stringify(value) : String(value);
  return [
    columns.map((column) => getHeading(headings, column) ?? column),
    ...rows.map((row) => columns.map((column) => toText(row[column]))),
  ];
}

/**
 * Rows as CSV for spreadsheets.
 *
 * @param rows - From {@link toCells}.
 */
export function toCsv(rows: readonly (readonly string[])[], decimalMark: string = DECIMAL_MARK): string {
  // Spreadsheets recognize UTF-8 by the byte order mark.
  return `\ufeff${writeForSpreadsheets(rows, decimalMark)}`;
}

/** A field's name as words: `yearlyVolatility` becomes "yearly volatility". */
export function humanizeField(name: string): string {
  return name
    .replace(/([a-z0-9])([A-Z])/g, "$1 $2")
    .replace(/[_-]+/g, " ")
    .toLowerCase();
}

/** Years get no separator, and a tiny number isn't shown as 0. */
const numbers = new Intl.NumberFormat(locale, {
  maximumFractionDigits: 6,
  maximumSignificantDigits: 3,
  roundingPriority: "morePrecision",
  useGrouping: "min2",
});

/**
 * A value in a cell.
 *
 * @param places - Decimals that an exact amount is padded to, so that a column lines up.
 */
export function formatValue(value: Json | undefined, places = 0): string {
  if (typeof value === "string" && isNumeric(value)) {
    const [whole = "", fraction = ""] = value.split(".");
    return fraction === "" && places === 0 ? whole : `${whole}${DECIMAL_MARK}${fraction.padEnd(places, "0")}`;
  }
  if (value === undefined || value === null) return "–";
  if (typeof value === "number") return numbers.format(value);
  return typeof value === "string" ? value : JSON.stringify(value);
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

/** Two for a column that looks like money, or else none. */
function countPlaces(rows: ResultTable["rows"], column: string): number {
  const places = rows.map((row) => (isNumeric(row[column]) ? (String(row[column]).split(".")[1]?.length ?? 0) : 3));
  return places.includes(2) && places.every((each) => each <= 2) ? 2 : 0;
}
