import { columnsInArguments, filesToTasks, rowsToTasks, type Tasks, tableToRows } from "@quorate/sdk/internal/tasks";
import { readCells, selectColumns } from "@quorate/tables/internal";
import type { DraftFile, Each, RequestDraft } from "../draft.ts";
import type { Sheet } from "../table/sheet.ts";

/**
 * Turns the form's table rows or files into a batch's tasks.
 *
 * @returns No tasks while the table is in doubt.
 * @throws FatalError `USAGE_TASKS`, `TABLE_UNREADABLE`.
 */
export async function readTasks(
  each: Each,
  files: readonly DraftFile[],
  { column, args }: Pick<RequestDraft, "column" | "args">,
): Promise<{ readonly tasks?: Tasks; readonly sheet?: Sheet }> {
  const typed = args === "" ? [] : args.replace(/\n$/, "").split("\n");
  if (each === "files") return { tasks: filesToTasks(files, typed) };
  const [{ name, bytes, reading }] = files as readonly [DraftFile];
  const all = column === undefined ? typed : [...typed, `{${column}}`];
  const named = columnsInArguments(all);
  const known = { ...reading, name, expected: { columns: named } };
  const { table, report } = selectColumns(await readCells(bytes, known), known, named.length === 0 ? undefined : named);
  if (table.doubts.length > 0) return { sheet: table };
  return { tasks: rowsToTasks(tableToRows(name, table), all), sheet: { ...table, report } };
}
