import { FatalError, oneLine, safeFileNames } from "@quorate/core/internal";
import type { MapTask } from "./package-tasks.ts";

/** What identifies a task to the user: the cells of its row, or its file. */
export type TaskRow = Readonly<Record<string, string>>;

/** The inputs of a batch. */
export type Tasks = {
  readonly rows: readonly TaskRow[];
  readonly tasks: readonly MapTask[];
  /** Arguments that all tasks share. */
  readonly args: readonly string[];
};

/**
 * Creates a task for each row of a table.
 *
 * @param rows From {@link tableToRows}.
 * @param args `{column}` is replaced by that cell. Without any placeholder, each task gets all cells as `column=value`.
 * @throws FatalError `USAGE_TASKS`
 */
export function rowsToTasks(rows: readonly TaskRow[], args: readonly string[] = []): Tasks {
  return buildTasks(rows, args, (row) => ({
    cells: row,
    task: { args: Object.entries(row).map(([column, value]) => `${column}=${value}`) },
  }));
}

/**
 * Creates a task for each file. The task gets the file and its name.
 *
 * @param args `{file}` is replaced by the name in the package, which may differ from the original.
 * @throws FatalError `USAGE_TASKS`
 */
export function filesToTasks(
  files: readonly { readonly name: string; readonly bytes: Uint8Array }[],
  args: readonly string[] = [],
): Tasks {
  const names = safeFileNames(files.map(({ name }) => name.replace(/^.*[\\/]/, "")));
  return buildTasks(
    files.map(({ name }) => ({ file: name })),
    args,
    (_, index) => {
      const name = names[index] as string;
      return { cells: { file: name }, task: { args: [name], files: { [name]: files[index]?.bytes as Uint8Array } } };
    },
  );
}

function buildTasks(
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
  return new FatalError("USAGE_TASKS", oneLine(message));
}

const PLACE = /\{([\p{L}\p{N} _.%€()/-]+)\}/u;

/** Lists the columns that arguments refer to as `{column}`. */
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
 * Converts a table to rows that are keyed by column name.
 *
 * @param name The table's name, for error messages.
 * @throws FatalError `USAGE_TASKS` if it has no rows.
 */
export function tableToRows(
  name: string,
  { columns, rows }: { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] },
): readonly TaskRow[] {
  if (rows.length === 0) throw refuse(`${name} has only one line, and that's read as the column names.`);
  return rows.map((cells) =>
    Object.fromEntries(columns.map((column, index) => [column, stripApostrophe(cells[index] ?? "")])),
  );
}

/**
 * Result tables put an apostrophe before text that a spreadsheet would evaluate. Users also add one to keep a list or
 * percentage as text.
 */
function stripApostrophe(cell: string): string {
  return /^'([=+\-@\t]|\d+([., ]\d+){2,}$|\d[\d., ]*%$)/.test(cell) ? cell.slice(1) : cell;
}
