import { fromUtf8, readProgramResult, type TaskResult } from "@quorate/core/internal";
import { splitJsonObject, toJsonCell, writeForSpreadsheets } from "@quorate/tables/internal";
import { describeFailure } from "../../common/describe-failure.ts";
import type { TaskRow } from "./read-tasks.ts";

/** By default, longer texts go into separate files. */
const MAX_CELL_LENGTH = 1_000;

/** A batch's results as a table. */
export type TaskTable = {
  readonly columns: readonly string[];
  /** One row per task: its input, and its result or `problem`. */
  readonly lines: readonly TaskRow[];
  /** The same as CSV. */
  readonly table: string;
  /** The rows of failed tasks as CSV, for a retry. Undefined if none failed. */
  readonly failed: string | undefined;
  /** By file name: results that don't fit in a cell, and the files that each task wrote, under its number. */
  readonly files: ReadonlyMap<string, Uint8Array>;
};

/**
 * Puts each result next to its input, as printed. If all results are JSON objects, each member becomes a column.
 *
 * @param whole The results in task order, with undefined for missing ones.
 * @param reasons Known failure reasons, by task index.
 * @param maxCellLength The maximum length of a cell. If it's given, multiline texts become cells too.
 */
export function taskTable(
  rows: readonly TaskRow[],
  whole: readonly (TaskResult | undefined)[],
  reasons: ReadonlyMap<number, string> = new Map(),
  maxCellLength?: number,
): TaskTable {
  const files = new Map<string, Uint8Array>();
  const folders: TaskRow[] = [];
  const results = whole.map((result, index): TaskResult | undefined => {
    if (result?.kind !== "ok") return result;
    const { output, files: own } = readProgramResult(result.output);
    for (const [name, content] of own) files.set(`${index + 1}/${name}`, content);
    if (own.size > 0) folders[index] = { files: `${index + 1}/` };
    return { kind: "ok", output };
  });
  const objects = results.map(parseFlatObject);
  const isObjects = results.every((result, index) => result?.kind !== "ok" || objects[index] !== undefined);
  const cells = results.map((result, index): TaskRow => {
    if (result === undefined) return { problem: "not computed" };
    if (result.kind === "failed")
      return { problem: reasons.get(index) || describeFailure(result.cause, result.exitCode) };
    const object = objects[index];
    if (isObjects && object !== undefined) return Object.fromEntries(object);
    const text = toText(result.output)?.replace(/(?<![\r\n])[\r\n]+$/, "");
    const fits = maxCellLength !== undefined || text?.includes("\n") === false;
    if (text !== undefined && fits && text.length <= (maxCellLength ?? MAX_CELL_LENGTH)) return { result: text };
    const name = `${index + 1}.${text === undefined ? "bin" : "txt"}`;
    files.set(name, result.output);
    return { result: name };
  });
  const failed = rows.filter((_, index) => results[index]?.kind !== "ok");
  const lines = appendCells(appendCells(rows, cells), folders);

  // A row's own keys would put names such as 2027 first.
  const names = lines.flatMap((line, index) => {
    const printed = [...(objects[index]?.keys() ?? [])].flatMap((name) => [name, markAsResult(name)]);
    const ordered = [...Object.keys(rows[index] ?? {}), ...printed, ...Object.keys(line)];
    return ordered.filter((name) => Object.hasOwn(line, name));
  });
  const columns = [...new Set(names)];

  return {
    columns,
    lines,
    table: toCsv(lines, columns),
    failed: failed.length === 0 ? undefined : toCsv(failed),
    files,
  };
}

/** Adds cells to rows, renaming any column that would overwrite an existing one. */
function appendCells(lines: readonly TaskRow[], added: readonly (TaskRow | undefined)[]): readonly TaskRow[] {
  const entries = lines.map((_, index) => Object.entries(added[index] ?? {}));
  const clashes = new Set(
    lines.flatMap((line, index) =>
      (entries[index] ?? []).flatMap(([name, text]) =>
        Object.hasOwn(line, name) && line[name] !== text ? [name] : [],
      ),
    ),
  );
  const taken = new Set([...listColumns(lines), ...entries.flat().map(([name]) => name)]);
  const renamed = new Map<string, string>();
  for (const name of clashes) {
    let free = name;
    while (taken.has(free)) free = markAsResult(free);
    taken.add(free);
    renamed.set(name, free);
  }

  return lines.map((line, index) => ({
    ...line,
    ...Object.fromEntries((entries[index] ?? []).map(([name, text]) => [renamed.get(name) ?? name, text])),
  }));
}

function markAsResult(name: string): string {
  return `${name} (result)`;
}

function toText(bytes: Uint8Array): string | undefined {
  try {
    return fromUtf8(bytes);
  } catch {
    return undefined;
  }
}

/** Splits a JSON object, if all of its members fit in cells. */
function parseFlatObject(result: TaskResult | undefined): ReadonlyMap<string, string> | undefined {
  if (result?.kind !== "ok" || result.output[0] !== 0x7b) return undefined;

  const members = splitJsonObject(toText(result.output) ?? "");
  if (members === undefined || [...members.values()].some((source) => /^[[{]/.test(source))) return undefined;
  return new Map([...members].map(([name, source]) => [name, toJsonCell(source)]));
}

function listColumns(rows: readonly TaskRow[]): readonly string[] {
  return [...new Set(rows.flatMap((row) => Object.keys(row)))];
}

function toCsv(rows: readonly TaskRow[], columns = listColumns(rows)): string {
  const lines = [
    columns,
    ...rows.map((row) => columns.map((name) => (Object.hasOwn(row, name) ? (row[name] as string) : ""))),
  ];
  return writeForSpreadsheets(lines);
}
