import { decodeText, FatalError, readJson } from "@quorate/core/internal";
import type { PrepareOptions } from "@quorate/tables/internal";
import { getFormatOptions, parseTableMapping } from "../programs/tables/record.ts";
import { readInput } from "./read-files.ts";
import type { OptionSpelling, TableOptions } from "./types.ts";

/**
 * Loads a table's mapping, and merges it with the other options.
 *
 * @throws FatalError `USAGE_FILE`, `USAGE_PROGRAM`
 */
export function resolveTableOptions(table: TableOptions, { option }: OptionSpelling): PrepareOptions {
  const { mapping: given, where = {}, ...answers } = table;
  if (given === undefined) {
    const filters = Object.entries(where).map(([column, values]) => [column, [values].flat()]);
    return { ...answers, where: Object.fromEntries(filters) };
  }

  const other = (["columns", "where"] as const).find((name) => Object.keys(table[name] ?? {}).length > 0);
  if (other !== undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `${option("mapping")} already says which columns and rows count. Leave out ${option(other)}, or edit the mapping.`,
    );
  }

  const mapping = parseTableMapping(typeof given === "string" ? readMappingFile(given) : given);
  // These three only apply to a file that was saved like the one that they were given for.
  const { encoding, decimal, dates, ...format } = getFormatOptions({ ...answers, mapping });
  return { ...answers, ...format, mapping };
}

function readMappingFile(path: string): unknown {
  const bytes = readInput(path);
  try {
    return readJson(decodeText(bytes));
  } catch (cause) {
    throw new FatalError("USAGE_FILE", `${path} isn't JSON, so it can't be a mapping. Check the path.`, { cause });
  }
}
