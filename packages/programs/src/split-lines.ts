import { part } from "./generated/stream-lines.ts";

/** A line of a table, with its cells as written. A cell in quotes may go on in the next lines. */
export type ProgramLine = { readonly line: number; readonly cells: readonly string[] };

/**
 * Splits a table with the ready programs' own code.
 *
 * @param visit Gets each line that isn't blank, until it returns true.
 * @returns The delimiter. Undefined if the programs refuse the lines that were read, for their encoding or a quote.
 */
export function splitLines(bytes: Uint8Array, visit: (line: ProgramLine) => boolean): string | undefined {
  try {
    const dialect = part.findDialect("", bytes);
    part.forEachLine({ bytes, ...dialect }, (cells, line) => cells.join("").trim() !== "" && visit({ line, cells }));
    return dialect.separator;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
