import { FatalError, safeFileNames } from "@quorate/core";
import type { MapTask } from "./package-of-tasks.ts";

/** What people know a task by: the cells of its line, or its file. */
export type TaskRow = Readonly<Record<string, string>>;

/** What a program is run for, one after the other. */
export type Tasks = {
  readonly rows: readonly TaskRow[];
  readonly tasks: readonly MapTask[];
  /** Arguments that all of them have. */
  readonly args: readonly string[];
};

/**
 * Tasks for the lines of a table.
 *
 * @param rows From {@link rowsOfTable}.
 * @param args `{column}` stands for the cell. Without any, each task gets all cells as `column=value`.
 * @throws FatalError `USAGE_TASKS`
 */
export function tasksOfRows(rows: readonly TaskRow[], args: readonly string[] = []): Tasks {
  return tasksOf(rows, args, (row) => ({
    cells: row,
    task: { args: Object.entries(row).map(([column, value]) => `${column}=${value}`) },
  }));
}

/**
 * Tasks for files: each finds its own beside it, and gets its name.
 *
 * @param files Under the names that people know.
 * @param args `{file}` stands for the name in the package, which may differ.
 * @throws FatalError `USAGE_TASKS`
 */
export function tasksOfFiles(
  files: readonly { readonly name: string; readonly bytes: Uint8Array }[],
  args: readonly string[] = [],
): Tasks {
  const names = safeFileNames(files.map(({ name }) => name.replace(/^.*[\\/]/, "")));
  return tasksOf(
    files.map(({ name }) => ({ file: name })),
    args,
    (_, index) => {
      const name = names[index] as string;
      return { cells: { file: name }, task: { args: [name], files: { [name]: files[index]?.bytes as Uint8Array } } };
    },
  );
}

function tasksOf(
  rows: readonly TaskRow[],
  args: readonly string[],
  make: (row: TaskRow, index: number) => { readonly cells: TaskRow; readonly task: MapTask },
): Tasks {
  const isTemplate = args.some((text) => PLACE.test(text));
  const tasks = rows.map((row, index): MapTask => {
    const { cells, task } = make(row, index);
    return isTemplate ? { ...task, args: args.map((text) => fill(text, cells)) } : task;
  });
  return { rows, tasks, args: isTemplate ? [] : args };
}

function refuse(message: string): FatalError {
  return new FatalError("USAGE_TASKS", message);
}

const PLACE = /\{([\p{L}\p{N} _.%€()/-]+)\}/u;

/**
 * The columns that arguments name as `{column}`.
 *
 * @param args As {@link tasksOfRows} takes them.
 */
export function columnsInArguments(args: readonly string[]): readonly string[] {
  return [
    ...new Set(
      args.flatMap((text) => Array.from(text.matchAll(new RegExp(PLACE, "gu")), ([, name]) => name as string)),
    ),
  ];
}

function fill(text: string, row: TaskRow): string {
  return text.replace(new RegExp(PLACE, "gu"), (_, name: string) => {
    const cell = Object.hasOwn(row, name) ? row[name] : undefined;
    if (cell === undefined)
      throw refuse(
        `An argument names {${name}}, but there's no such column. The columns are: ${Object.keys(row).join(", ")}`,
      );
    return cell;
  });
}

/**
 * The lines of a table, as people know them.
 *
 * @param name Of the table, for errors.
 * @param table Names of its columns, and its cells.
 * @throws FatalError `USAGE_TASKS` for a table without a line.
 */
export function rowsOfTable(
  name: string,
  { columns, rows }: { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] },
): readonly TaskRow[] {
  if (rows.length === 0) throw refuse(`${name} has only one line, and that's read as the column names.`);
  return rows.map((cells) =>
    Object.fromEntries(columns.map((column, index) => [column, withoutApostrophe(cells[index] ?? "")])),
  );
}

/** Tables of results have one before a text that a spreadsheet would run. People put one before a list or percentage to keep it as it is. */
function withoutApostrophe(cell: string): string {
  return /^'([=+\-@\t]|\d+([., ]\d+){2,}$|\d[\d., ]*%$)/.test(cell) ? cell.slice(1) : cell;
}
