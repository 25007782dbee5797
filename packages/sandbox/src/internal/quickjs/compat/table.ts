import type { Inspector } from "./context.ts";

/** Characters that take two columns of a terminal, and none. */
const WIDE = /[\p{Emoji_Presentation}\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff01-\uff60]/gu;
const INVISIBLE = /[\p{Mn}\p{Me}\p{Cf}\p{Cc}]/gu;

/** Draws the table of `console.table`. */
export function formatTable({ inspect }: Inspector, data: object, names?: readonly string[]): string {
  const show = (value: unknown): string => {
    const isLarge = isObject(value) && !Array.isArray(value) && Object.keys(value).length > 2;
    return inspect(value, { depth: isLarge ? -1 : 0, maxArrayLength: 3, breakLength: Number.POSITIVE_INFINITY });
  };

  if (!(data instanceof Map || data instanceof Set)) return draw(listColumns(data, names, show));

  const index = ["(iteration index)", ...Array.from({ length: data.size }, (_, at) => String(at))];
  const keys = data instanceof Map ? [["Key", ...Array.from(data.keys(), show)]] : [];
  return draw([index, ...keys, ["Values", ...Array.from(data.values(), show)]]);
}

/** Each column starts with its heading. */
function listColumns(data: object, names: readonly string[] | undefined, show: (value: unknown) => string): string[][] {
  const rows: readonly unknown[] = Object.values(data);
  const found = rows.flatMap((row) => (isObject(row) ? Object.keys(row) : []));
  // An object puts numeric headings first, as Node does.
  const headings = Object.keys(Object.fromEntries((names ?? found).map((name) => [name, true])));

  const columns = headings.map((name) => [
    name,
    ...rows.map((row) => (isObject(row) && Object.hasOwn(row, name) ? show(row[name]) : "")),
  ]);
  if (names === undefined && !rows.every(isObject)) {
    columns.push(["Values", ...rows.map((row) => (isObject(row) ? "" : show(row)))]);
  }
  return [["(index)", ...Object.keys(data)], ...columns];
}

function draw(columns: readonly (readonly string[])[]): string {
  const widths = columns.map((cells) => cells.reduce((widest, cell) => Math.max(widest, getWidth(cell)), 0));
  const rule = (joint: string): string => widths.map((width) => "─".repeat(width + 2)).join(joint);
  const pad = (cell: string, column: number): string => cell + " ".repeat((widths[column] as number) - getWidth(cell));

  const [heading, ...rows] = (columns[0] ?? []).map(
    (_, row) => `│ ${columns.map((cells, column) => pad(cells[row] as string, column)).join(" │ ")} │`,
  );
  return [`┌${rule("┬")}┐`, heading, `├${rule("┼")}┤`, ...rows, `└${rule("┴")}┘`].join("\n");
}

function getWidth(text: string): number {
  return [...text.replace(INVISIBLE, "").replace(WIDE, "  ")].length;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return (typeof value === "object" && value !== null) || typeof value === "function";
}
