import { readFileSync, statSync } from "node:fs";
import { FatalError, isQuorateError } from "@quorate/core";
import { rowsOfTable, type TaskRow, type Tasks, tasksOfFiles, tasksOfRows } from "@quorate/sdk/tasks";
import { readOfficeTable } from "@quorate/tables";
import { filesIn, isFolder, isPattern, matching } from "../find-files.ts";
import { answersTo, readingOf, type TableOptions } from "../table-options.ts";

export type TaskOptions = TableOptions & {
  readonly each?: string;
  readonly eachFile?: readonly string[];
  readonly arg?: readonly string[];
};

/** A table of parameters, bytes. */
const MAX_TABLE_BYTES = 64 * 1_048_576;

/**
 * Takes a folder, or a pattern such as `'scans/*.txt'`, for the files that it names.
 *
 * @param options - As typed.
 * @throws FatalError `USAGE_TASKS` when there is no such file
 */
export function findFiles<T extends TaskOptions>(options: T): T {
  const { each, eachFile } = options;
  const isMany = (path: string): boolean => isPattern(path) || isFolder(path);
  const filesOf = (path: string): readonly string[] => {
    if (!isMany(path)) return [path];
    const found = isFolder(path) ? filesIn(path) : matching(path).filter((file) => !isFolder(file));
    if (found.length === 0) throw new FatalError("USAGE_TASKS", `No files were found for ${path}. Check the path.`);
    return found;
  };
  if (eachFile !== undefined) return { ...options, eachFile: eachFile.flatMap(filesOf) };
  return each !== undefined && isMany(each) ? { ...options, each: undefined, eachFile: filesOf(each) } : options;
}

/**
 * Reads the tasks of a command: the lines of a table, or files.
 *
 * @param options - As typed.
 * @param warn - Is told of lines that become no task, and of cells that may have changed their meaning.
 * @throws FatalError `USAGE_TASKS`, `USAGE_FILE`
 */
export async function readTasks(
  { each, eachFile, arg = [], ...table }: TaskOptions,
  warn: (text: string) => void = () => {},
): Promise<Tasks> {
  if (each !== undefined && eachFile === undefined) return tasksOfRows(await readRows(each, table, warn), arg);
  if (each === undefined && eachFile !== undefined)
    return tasksOfFiles(
      eachFile.map((name) => ({ name, bytes: readFile(name) })),
      arg,
    );
  throw new FatalError(
    "USAGE_TASKS",
    "Say what the program is run for: --each TABLE for the lines of a CSV file or workbook, or --each-file FILES.",
  );
}

async function readRows(
  path: string,
  options: TableOptions,
  warn: (text: string) => void,
): Promise<readonly TaskRow[]> {
  const refuse = (why: string, cause?: unknown): FatalError => new FatalError("USAGE_TASKS", why, { cause });
  // Standard input has no size before it's read.
  const bytes = sizeOf(path) > MAX_TABLE_BYTES ? undefined : readFile(path);
  if (bytes === undefined || bytes.length > MAX_TABLE_BYTES)
    throw refuse(`${path} is larger than ${MAX_TABLE_BYTES / 1_048_576} MB.`);
  const table = await readOfficeTable(path, bytes, readingOf(options), answersTo).catch((error: unknown) => {
    throw isQuorateError(error, "TABLE_UNREADABLE") ? refuse(error.message, error) : error;
  });
  for (const { line, why } of table.leftOut) warn(`Line ${line} of ${path} is left out: ${why}.`);
  for (const { column, from, to } of table.rewritten ?? [])
    warn(
      `The column "${column}" is read as numbers, so the program gets ${from} as ${to}. To keep such cells as they are, put an apostrophe before them: '${from}`,
    );
  return rowsOfTable(path, table);
}

function sizeOf(path: string): number {
  return path === "-" ? 0 : (statSync(path, { throwIfNoEntry: false })?.size ?? 0);
}

function readFile(path: string): Uint8Array {
  try {
    return readFileSync(path === "-" ? 0 : path);
  } catch (cause) {
    throw new FatalError("USAGE_FILE", `${path} cannot be read. Check the path and its permissions.`, { cause });
  }
}
