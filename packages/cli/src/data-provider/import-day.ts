import { statSync } from "node:fs";
import { FatalError } from "@quorate/core";
import type { ImportSource } from "@quorate/domain/internal";
import { parseDay } from "../input/units.ts";

/** The day that an import describes. */
export type ImportDay = {
  readonly asOf: string;
  /** Says where the day came from, if a person still has to check it. */
  readonly assumption?: string;
};

/**
 * Finds the day that an import describes. A copy of an old file looks new, so only a person may go by its timestamp.
 *
 * @param isChecked Whether someone sees the day before anything is stored.
 * @throws FatalError `USAGE_FORMAT`
 */
export function findImportDay(
  source: ImportSource,
  options: { readonly asOf?: string; readonly source?: string; readonly dryRun?: boolean },
  isChecked: boolean,
): ImportDay {
  if (options.asOf !== undefined) return { asOf: parseDay(options.asOf, "--as-of") };

  const isNamed = options.source !== undefined;
  if (!isNamed && source.format === "postgres") return { asOf: formatDay(Date.now()) };
  if (isNamed || !isChecked || source.format === "postgres") {
    const purpose = isNamed ? "a second job from a change of employer" : "an old file from a new one";
    throw new FatalError(
      "USAGE_FORMAT",
      `Say which day this file describes, with --as-of YYYY-MM-DD. Only that tells ${purpose}.`,
      { docsPath: "operate/import.md#scheduled-imports" },
    );
  }

  if (options.dryRun === true)
    return { asOf: formatDay(Date.now()), assumption: "As of today. To try another day, use --as-of." };

  const stats = statSync(source.path, { throwIfNoEntry: false });
  const asOf = formatDay(Math.min(stats?.mtimeMs ?? Date.now(), Date.now()));
  return {
    asOf,
    assumption: `As of ${asOf}, when the file was last changed. If it describes another day, use --as-of.`,
  };
}

function formatDay(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}
