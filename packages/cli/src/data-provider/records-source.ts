import { closeSync, openSync, readSync } from "node:fs";
import { FatalError } from "@quorate/core";
import type { ImportSource } from "@quorate/domain/internal";
import type { Command } from "commander";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { parseTableOptions, type TableOptions, withTableOptions } from "../input/table-options.ts";

/** Options for where records come from, and their format. */
export type SourceOptions = TableOptions & {
  readonly [O in "list" | "timestamps" | "timeZone" | "format" | "query"]?: string;
};

/** Format choices that a file leaves ambiguous, and that a mapping saves. */
export type FormatChoices = {
  [O in "encoding" | "delimiter" | "sheet" | "list" | "decimal" | "dates" | "timestamps" | "timeZone"]?: string;
} & {
  header?: number;
};

const FORMATS = ["csv", "json", "sqlite", "postgres"] as const;

/** Adds the options for reading a source. */
export function withSourceOptions(command: Command): Command {
  return withTableOptions(command)
    .option("--format <name>", "csv (also .xlsx and .ods), json, sqlite or postgres (default: detected)")
    .option("--query <sql>", "SELECT that reads the records from SQLite or Postgres")
    .option("--list <path>", "list to read from a JSON file that has several, such as data.employees");
}

/** The format choices given as options. */
export function parseFormatChoices({ list, timestamps, timeZone, ...table }: SourceOptions): FormatChoices {
  if (timestamps !== undefined && !/^(days|days-exclusive|exact)$/.test(timestamps))
    throw new FatalError("USAGE_FORMAT", `--timestamps ${timestamps} isn't valid. Use days, days-exclusive or exact.`);
  // Next month's file will have different rows.
  const { keepLines, skipLines, hiddenRows, ...lasting } = parseTableOptions(table);
  return omitUndefined({ ...lasting, list, timestamps, timeZone });
}

/** Resolves a file or URL to a records source. Without `--format`, its name and first bytes decide. */
export function resolveSource(path: string, options: SourceOptions): ImportSource {
  const format = options.format ?? detectFormat(path);
  const { decimal, dates, ...table } = parseTableOptions(options);
  if (format === "csv") return { format, path, ...table };
  if (format === "json") return { format, path, ...omitUndefined({ encoding: table.encoding, list: options.list }) };
  if (format !== "sqlite" && format !== "postgres") {
    throw new FatalError("USAGE_FORMAT", `--format ${format} isn't valid. Use one of ${FORMATS.join(", ")}.`);
  }
  const { query } = options;
  if (query === undefined) {
    throw new FatalError("USAGE_FORMAT", `Add --query with a SELECT that reads your records from ${format}.`);
  }
  return format === "sqlite" ? { format, path, query } : { format, url: path, query };
}

function detectFormat(path: string): (typeof FORMATS)[number] {
  if (/^postgres(ql)?:\/\//.test(path)) return "postgres";
  if (/\.(json[lc]?|ndjson)$/i.test(path)) return "json";
  const start = Buffer.alloc(64);
  try {
    const file = openSync(path, "r");
    readSync(file, start);
    closeSync(file);
  } catch {
    // The reader will report what is wrong with it.
    return "csv";
  }
  const text = start.toString("latin1").replace(/\0/g, "");
  if (text.startsWith("SQLite format 3")) return "sqlite";
  return /^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)?\s*[[{]/.test(text) ? "json" : "csv";
}
