import { readFileSync, statSync } from "node:fs";
import { isAbsolute, relative, resolve } from "node:path";
import { FatalError, isSafeFileName } from "@quorate/core/internal";
import { filesIn, isFolder, isPattern, matching, toPackageName } from "@quorate/core/internal/node";
import {
  type AmbiguityOptions,
  type AskAboutTable as Ask,
  describeLeftOut,
  type FileReport,
  findLanguage,
  resolveAmbiguities,
  splitSecrets,
  toPackagePath,
} from "@quorate/sdk/internal/node";
import {
  columnsInArguments,
  filesToTasks,
  rowsToTasks,
  type TaskRow,
  type Tasks,
  tableToRows,
} from "@quorate/sdk/internal/tasks";
import { readCells, selectColumns } from "@quorate/tables/internal";
import { parseTableOptions, type TableOptions } from "../../input/table-options.ts";
import { FLAG_SPELLING } from "../../package/package-options.ts";

export type TaskOptions = TableOptions & {
  readonly each?: string;
  readonly eachFile?: readonly string[];
  readonly arg?: readonly string[];
  /** Whether a program of the user's own can get a task's file under this path. */
  readonly fitsPath?: ((path: string) => boolean) | undefined;
};

const MAX_TABLE_BYTES = 64 * 1_048_576;

/**
 * Expands a folder, or a glob such as `'scans/*.txt'`, into files, except those that may hold a secret.
 *
 * @param warn - Called for each file that is left out.
 * @throws FatalError `USAGE_TASKS` if nothing matches
 */
export function findFiles<T extends TaskOptions>(options: T, warn: (text: string) => void = () => {}): T {
  const { each, eachFile } = options;
  const named = new Set(eachFile?.map((path) => resolve(path)));
  const isMany = (path: string): boolean => isPattern(path) || isFolder(path);
  const resolveFiles = (path: string): readonly string[] => {
    if (!isMany(path)) return [path];
    const found = isFolder(path) ? filesIn(path) : matching(path).filter((file) => !isFolder(file));
    if (found.length === 0) throw new FatalError("USAGE_TASKS", `No files were found for ${path}. Check the path.`);

    const { sent, secret } = splitSecrets(path, found);
    const notes = secret.filter((file) => !named.has(resolve(file))).map(describeLeftOut);
    if (notes.length === found.length) throw new FatalError("USAGE_TASKS", notes.join("\n"));

    for (const note of notes) warn(note);
    return sent;
  };
  if (eachFile !== undefined) return { ...options, eachFile: eachFile.flatMap(resolveFiles) };
  return each !== undefined && isMany(each) ? { ...options, each: undefined, eachFile: resolveFiles(each) } : options;
}

/**
 * Reads a command's tasks: table rows or files.
 *
 * @param warn - Called for cells whose meaning may have changed.
 * @param ask - Resolves ambiguities in the table. Without it, they're errors.
 * @throws FatalError `USAGE_TASKS`, `USAGE_FILE`
 */
export async function readTasks(
  { each, eachFile, arg = [], fitsPath, ...table }: TaskOptions,
  warn: (text: string) => void = () => {},
  ask?: Ask,
): Promise<Tasks & { readonly tables?: readonly FileReport[] }> {
  if (each !== undefined && eachFile === undefined) {
    const { rows, report } = await readRows(each, table, arg, warn, ask);
    return { ...rowsToTasks(rows, arg), tables: [report] };
  }
  if (each === undefined && eachFile !== undefined) {
    const files = eachFile.map((name) => ({ name, bytes: readFile(name) }));
    return toFileTasks(files, arg, fitsPath);
  }
  throw new FatalError(
    "USAGE_TASKS",
    "Say what the program is run for: --each TABLE for the lines of a CSV file or workbook, or --each-file FILES.",
  );
}

/** Python and JavaScript have a launcher, which restores any name. */
export function findPathRule(source: Parameters<typeof findLanguage>[0]): TaskOptions["fitsPath"] {
  return findLanguage(source) === "other" ? (path) => isSafeFileName(path) && toPackagePath(path) === path : () => true;
}

/** Each task gets its file at its own path, if all of them are in the project. Otherwise they get their last names. */
function toFileTasks(
  files: Parameters<typeof filesToTasks>[0],
  args: readonly string[],
  fitsPath: TaskOptions["fitsPath"],
): Tasks {
  const work = filesToTasks(files, args);
  const paths = files.map(({ name }) => toPackageName(relative(".", name)));
  if (!paths.every((path) => !path.startsWith("../") && !isAbsolute(path) && fitsPath?.(path))) return work;

  const isTemplate = columnsInArguments(args).length > 0;
  const tasks = paths.map((path, index) => ({
    args: isTemplate ? args.map((arg) => arg.replaceAll("{file}", () => path)) : [path],
    files: { [toPackagePath(path)]: files[index]?.bytes as Uint8Array },
  }));
  return { ...work, tasks };
}

async function readRows(
  path: string,
  options: TableOptions,
  args: readonly string[],
  warn: (text: string) => void,
  ask: Ask | undefined,
): Promise<{ readonly rows: readonly TaskRow[]; readonly report: FileReport }> {
  const refuse: AmbiguityOptions["refuse"] = (why, more) => new FatalError("USAGE_TASKS", why, more);
  // Standard input has no size before it's read.
  const bytes = getFileSize(path) > MAX_TABLE_BYTES ? undefined : readFile(path);
  if (bytes === undefined || bytes.length > MAX_TABLE_BYTES)
    throw refuse(`${path} is larger than ${MAX_TABLE_BYTES / 1_048_576} MB.`, {});
  const named = columnsInArguments(args);
  const { table, report } = await resolveAmbiguities(
    { file: path, answers: parseTableOptions(options), ask, spelling: FLAG_SPELLING, refuse },
    async (answers) => {
      const known = { ...answers, name: path, expected: { columns: named } };
      const read = selectColumns(await readCells(bytes, known), known, named.length === 0 ? undefined : named);
      return { ...read, doubts: read.table.doubts };
    },
  );
  for (const { column, from, to } of table.rewritten ?? [])
    warn(
      `The column "${column}" is read as numbers, so the program gets ${from} as ${to}. ` +
        `To keep such cells as they are, put an apostrophe before them: '${from}`,
    );
  return { rows: tableToRows(path, table), report: { file: path, isCopy: true, ...report } };
}

function getFileSize(path: string): number {
  return path === "-" ? 0 : (statSync(path, { throwIfNoEntry: false })?.size ?? 0);
}

function readFile(path: string): Uint8Array {
  try {
    return readFileSync(path === "-" ? 0 : path);
  } catch (cause) {
    throw new FatalError("USAGE_FILE", `${path} cannot be read. Check the path and its permissions.`, { cause });
  }
}
