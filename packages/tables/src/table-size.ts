import type { Program } from "@quorate/programs";
import { unusable } from "./select-columns.ts";

type SizedProgram = Pick<Program, "name" | "maxLines">;

/** Lines that a file may have beside its data, such as titles, headings and totals. */
const MAX_OTHER_LINES = 1_000;
const [LINE_FEED, RETURN, SPACE, QUOTE, COMMA, SEMICOLON] = [10, 13, 32, 34, 44, 59];

/**
 * Refuses a file that clearly has more lines than a ready program takes, without parsing it. `prepareTable` checks the
 * exact number.
 *
 * @param file Its name, for the message.
 * @throws FatalError `TABLE_UNREADABLE`
 */
export function requireTableSize(bytes: Uint8Array, program: SizedProgram, file?: string): void {
  const { maxLines = Number.POSITIVE_INFINITY } = program;
  // In workbooks and UTF-16, a byte says nothing about lines.
  if (bytes.length <= maxLines || bytes.subarray(0, 1_024).includes(0)) return;

  requireLineCount(countLines(bytes) - MAX_OTHER_LINES, program, file);
}

/** @throws FatalError `TABLE_UNREADABLE` for more lines of data than the program takes. */
export function requireLineCount(lines: number, { name, maxLines }: SizedProgram, file?: string): void {
  if (maxLines === undefined || lines <= maxLines) return;

  throw unusable(
    file,
    `it has more than the ${maxLines.toLocaleString("en-US")} lines that ${name} takes; ` +
      "for a larger table, write your own program in SQL, or in Python with pandas",
  );
}

/** Counts neither blank lines nor line breaks within quotes. */
function countLines(bytes: Uint8Array): number {
  let lines = 0;
  let isFilled = false;
  let isQuoted = false;

  for (let at = 0; at < bytes.length; at += 1) {
    const byte = bytes[at] as number;
    if (byte === QUOTE) isQuoted = !isQuoted;
    else if (byte > SPACE) isFilled ||= byte !== COMMA && byte !== SEMICOLON;
    else if (isFilled && !isQuoted && (byte === LINE_FEED || byte === RETURN)) {
      lines += 1;
      isFilled = false;
    }
  }
  return lines;
}
