import { FatalError } from "@quorate/core";
import { extraFiles, type Program } from "@quorate/programs";
import { readSettings } from "../programs/read-settings.ts";
import { resolveSettingAliases } from "../programs/setting-aliases.ts";
import type { ProgramSource } from "./types.ts";

/**
 * Refuses a source that would read from disk. The error is the same whether or not the path exists.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function requireInMemory(source: ProgramSource, ready: Program | undefined): void {
  const { program, stdin, data = [], files = {}, table } = source;
  const programFiles =
    ready === undefined
      ? [program]
      : extraFiles(ready, resolveSettingAliases(ready, readSettings(source))).map(({ file }) => file);

  const missing = [...programFiles, stdin].filter((name) => name !== undefined && !Object.hasOwn(files, name));
  const path = [missing, data, table?.mapping].flat().find((name) => typeof name === "string");
  if (path === undefined) return;

  throw new FatalError(
    "USAGE_FILE",
    `${JSON.stringify(path)} would be a path, and this request can't read local files. ` +
      "Check the name, or pass its content with the request.",
  );
}
