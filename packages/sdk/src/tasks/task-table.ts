import { fromUtf8, readProgramResult, type TaskResult } from "@quorate/core";
import { writeForSpreadsheets } from "@quorate/tables";
import { failureWords } from "../internal/failure-words.ts";
import type { TaskRow } from "./read-tasks.ts";

/** Longer texts are files beside the table, unless told. */
const LONGEST_CELL = 1_000;

/** Results of many tasks as people look at them. */
export type TaskTable = {
  readonly columns: readonly string[];
  /** A line for each task: its row, and its result or `problem`. */
  readonly lines: readonly TaskRow[];
  /** The same as CSV. */
  readonly table: string;
  /** CSV of the rows whose task failed, to try them again; undefined when none did. */
  readonly failed: string | undefined;
  /** Results that don't fit into a cell, and files that the tasks wrote, each below its number; by file name. */
  readonly files: ReadonlyMap<string, Uint8Array>;
};

/**
 * Puts results beside what they were computed for. Where all of them are JSON objects, each member is a column.
 *
 * @param rows What people know the tasks by.
 * @param whole Results in their order; undefined for those that are missing.
 * @param reasons Why tasks failed, by their number, where that is known.
 * @param longestCell Characters; where it is given, texts of several lines are cells too.
 */
export function taskTable(
  rows: readonly TaskRow[],
  whole: readonly (TaskResult | undefined)[],
  reasons: ReadonlyMap<number, string> = new Map(),
  longestCell?: number,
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
  const objects = results.map(objectIn);
  const isObjects = results.every((result, index) => result?.kind !== "ok" || objects[index] !== undefined);
  const cells = results.map((result, index): TaskRow => {
    if (result === undefined) return { problem: "not computed" };
    if (result.kind === "failed") return { problem: reasons.get(index) || failureWords(result.cause, result.exitCode) };
    const object = objects[index];
    if (isObjects && object !== undefined) return object;
    const text = textOf(result.output)?.trimEnd();
    const fits = longestCell !== undefined || text?.includes("\n") === false;
    if (text !== undefined && fits && text.length <= (longestCell ?? LONGEST_CELL)) return { result: text };
    const name = `${index + 1}.${text === undefined ? "bin" : "txt"}`;
    files.set(name, result.output);
    return { result: name };
  });
  const failed = rows.filter((_, index) => results[index]?.kind !== "ok");
  const lines = beside(beside(rows, cells), folders);
  return {
    columns: columnsOf(lines),
    lines,
    table: toCsv(lines),
    failed: failed.length === 0 ? undefined : toCsv(failed),
    files,
  };
}

/** Adds cells to lines. A column that would replace what stands there gets another name. */
function beside(lines: readonly TaskRow[], added: readonly (TaskRow | undefined)[]): readonly TaskRow[] {
  const entries = lines.map((_, index) => Object.entries(added[index] ?? {}));
  const clashes = new Set(
    lines.flatMap((line, index) =>
      (entries[index] ?? []).flatMap(([name, text]) =>
        Object.hasOwn(line, name) && line[name] !== text ? [name] : [],
      ),
    ),
  );
  const nameOf = (name: string): string => (clashes.has(name) ? `${name} (result)` : name);
  return lines.map((line, index) => ({
    ...line,
    ...Object.fromEntries((entries[index] ?? []).map(([name, text]) => [nameOf(name), text])),
  }));
}

function textOf(bytes: Uint8Array): string | undefined {
  try {
    return fromUtf8(bytes);
  } catch {
    return undefined;
  }
}

/** Texts and numbers of JSON, and what Python writes among them for numbers that aren't finite. */
const VALUES = /"(?:[^"\\]|\\.)*"|-?(?:\d[\d.eE+-]*|Infinity)|NaN/g;

/** The members of a JSON object, if all of them fit into cells. */
function objectIn(result: TaskResult | undefined): TaskRow | undefined {
  if (result?.kind !== "ok" || result.output[0] !== 0x7b) return undefined;
  try {
    // As texts, long numbers keep every digit.
    const json = fromUtf8(result.output).replace(VALUES, (value) =>
      /^-?(\d{16}|[IN])/.test(value) ? `"${value}"` : value,
    );
    const entries = Object.entries(JSON.parse(json));
    if (entries.some(([, value]) => typeof value === "object" && value !== null)) return undefined;
    return Object.fromEntries(entries.map(([name, value]) => [name, value === null ? "" : String(value)]));
  } catch {
    return undefined;
  }
}

function columnsOf(rows: readonly TaskRow[]): readonly string[] {
  return [...new Set(rows.flatMap((row) => Object.keys(row)))];
}

function toCsv(rows: readonly TaskRow[]): string {
  const columns = columnsOf(rows);
  const lines = [
    columns,
    ...rows.map((row) => columns.map((name) => (Object.hasOwn(row, name) ? (row[name] as string) : ""))),
  ];
  return writeForSpreadsheets(lines);
}
