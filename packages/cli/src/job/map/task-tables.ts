import { FatalError, programHashOf } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import type { ProgramOptions, ReadyPackage } from "../../package/load-package.ts";

/**
 * Only `--data` is read as a ready program's table, and a task's own file isn't.
 *
 * @returns Warnings.
 * @throws FatalError `USAGE_TASKS` for a filter or mapping that wouldn't be applied.
 */
export function checkTaskTables(
  pkg: ReadyPackage,
  tasks: readonly { readonly files?: object | undefined }[],
  { where, mapping }: Pick<ProgramOptions, "where" | "mapping">,
): readonly string[] {
  if ((where ?? mapping) !== undefined && pkg.tables === undefined)
    throw new FatalError("USAGE_TASKS", "--where and --mapping are for a ready program's --data, not for the tasks.");

  const hasFiles = tasks.some(({ files = {} }) => Object.keys(files).length > 0);
  if (!hasFiles || programOfHash(programHashOf(pkg)) === undefined) return [];

  return [
    "The tasks' files aren't checked as tables, and --column doesn't apply to them. " +
      "The program ignores every column that isn't its own, but providers see them all. " +
      "To choose columns and rows, use job run for each file.",
  ];
}
