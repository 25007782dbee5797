import { oneLine, visibleText } from "@quorate/core/internal";
import type { LeftOutRows, ReviewedColumn, ValueCounts } from "@quorate/tables/internal";

/** A mapping as the screen shows it. */
export type Screen = {
  readonly file: string;
  readonly columns: readonly ReviewedColumn[];
  readonly rows: number;
  readonly counted: number;
  readonly leftOut: readonly LeftOutRows[];
  /** What the mapping implies. */
  readonly notes: readonly string[];
  /** The roles that can be typed. */
  readonly help: readonly string[];
  /** What the table says if it's read so. */
  readonly meaning?: readonly string[] | undefined;
  /** The next question that has to be answered. */
  readonly question?: string | undefined;
  /** Why it can't be accepted. */
  readonly problem?: string | undefined;
};

const MAX_NAME = 30;
const MAX_VALUE = 20;
const MAX_ROLE = 24;
const MAX_VALUES = 4;
const MAX_REASONS = 6;
const MAX_LINES = 5;

/** A wide table scrolls out of view, so what counts comes last, right above the prompt. */
export function formatScreen(screen: Screen, width: number): string {
  const { file, columns, notes, help, meaning = [] } = screen;
  const names = padAll(["Column", ...columns.map(({ name }) => shorten(name, MAX_NAME))]);
  const roles = padAll(["Role", ...columns.map((column) => shorten(formatRole(column), MAX_ROLE))]);
  const [heading = "", ...lines] = [undefined, ...columns].map((column, n) => {
    const start = `${String(n || "#").padStart(2)}  ${names[n]}  ${roles[n]}  `;
    return start + (column ? formatValues(column, MAX_VALUES, width - start.length - 2) : "Commonest values");
  });

  const isIgnored = columns.map((column) => formatRole(column) === "ignored");
  const ignored = lines.filter((_, n) => isIgnored[n]);
  const used = lines.filter((_, n) => !isIgnored[n]);

  const paragraphs = [
    [`How ${file} is read:`, ...(ignored.length === 0 ? [] : [heading, ...ignored])],
    [
      "2=ROLE gives column 2 a role, and 2 lists its values.",
      "2=only A|B counts only the rows with these values, and 2=all undoes that.",
      ...help,
    ],
    notes,
    used.length === 0 ? [] : [heading, ...used],
    meaning.map((line) =>
      line.startsWith(" ") && line.length > width - 2 ? `${line.slice(0, width - 3).toWellFormed()}…` : line,
    ),
    formatRows(screen),
  ];
  return paragraphs
    .flatMap((paragraph) => (paragraph.length === 0 ? [] : paragraph.map(oneLine).join("\n  ")))
    .join("\n\n  ")
    .replace(/ +$/gm, "");
}

function formatRows({ rows, counted, leftOut }: Screen): readonly string[] {
  if (counted === rows) return [`${counted} of ${rows} rows count.`];

  const reasons = leftOut.slice(0, MAX_REASONS).map(({ why, lines, column, value = "" }) => {
    const cause = column === undefined ? why : `${shorten(column, MAX_NAME)} is ${shorten(value, MAX_NAME) || "empty"}`;
    const numbers = [...lines.slice(0, MAX_LINES), ...(lines.length > MAX_LINES ? ["…"] : [])].join(", ");
    return `  ${lines.length} because ${cause} (${lines.length === 1 ? "line" : "lines"} ${numbers})`;
  });
  const rest = leftOut.slice(0, MAX_REASONS).reduce((sum, { lines }) => sum - lines.length, rows - counted);

  return [
    `${counted} of ${rows} rows count, and ${rows - counted} ${rows - counted === 1 ? "is" : "are"} left out:`,
    ...reasons,
    ...(rest === 0 ? [] : [`  ${rest} because of a filter`]),
  ];
}

function formatRole(column: ReviewedColumn): string {
  return [...(column.role === "ignore" ? [] : [column.role]), ...formatFilter(column)].join(", ") || "ignored";
}

function formatFilter({ keep }: ReviewedColumn): readonly string[] {
  if (keep === undefined) return [];
  // A long list, cut to fit, would seem to keep one value.
  return [keep.length > MAX_VALUES ? "filter" : `only ${keep.map((value) => value || "(empty)").join("|")}`];
}

/** Lists a column's commonest values, as many as fit. */
export function formatValues({ values, isPartial }: ValueCounts, limit: number, width: number): string {
  const length = Number.isFinite(width) ? MAX_VALUE : width;
  const shown = values.slice(0, limit).map(({ value, count }) => `${shorten(value, length) || "(empty)"} (${count})`);
  const rest = values.length - shown.length;
  const text = [...shown, ...(rest === 0 ? [] : [`${rest}${isPartial ? "+" : ""} more`])].join(", ");
  return text.length <= width || limit === 1 ? text : formatValues({ values, isPartial }, limit - 1, width);
}

/** Cuts the middle, because a form's headings differ only at their ends. */
function shorten(text: string, length: number): string {
  const letters = [...visibleText(text.replace(/\s+/g, " "))];
  if (letters.length > length) letters.splice(length / 2 - 1, letters.length - length + 1, "…");
  return letters.join("");
}

function padAll(texts: readonly string[]): readonly string[] {
  const width = Math.max(...texts.map(({ length }) => length));
  return texts.map((text) => text.padEnd(width));
}
