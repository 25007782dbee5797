import type { Program } from "@quorate/programs";
import { detectBom, detectUtf16 } from "./internal/formats/encodings.ts";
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
  if (bytes.length <= maxLines) return;

  const units = toCodeUnits(bytes);
  if (units !== undefined) requireLineCount(countLines(units) - MAX_OTHER_LINES, program, file);
}

/** Undefined for a workbook or another binary file, whose bytes say nothing about lines. */
function toCodeUnits(bytes: Uint8Array): Uint8Array | Uint16Array | undefined {
  const start = bytes.subarray(0, 1_024);
  const encoding = detectBom(start) ?? detectUtf16(start.subarray(0, 2));
  if (encoding === undefined || encoding === "utf-8") return start.includes(0) ? undefined : bytes;

  const isLittleEndian = encoding === "utf-16le";
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const units = new Uint16Array(Math.floor(bytes.length / 2));
  for (let at = 0; at < units.length; at += 1) units[at] = view.getUint16(2 * at, isLittleEndian);
  return units;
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
function countLines(units: Uint8Array | Uint16Array): number {
  let lines = 0;
  let isFilled = false;
  let isQuoted = false;

  for (let at = 0; at < units.length; at += 1) {
    const unit = units[at] as number;
    if (unit === QUOTE) isQuoted = !isQuoted;
    else if (unit > SPACE) isFilled ||= unit !== COMMA && unit !== SEMICOLON;
    else if (isFilled && !isQuoted && (unit === LINE_FEED || unit === RETURN)) {
      lines += 1;
      isFilled = false;
    }
  }
  return lines;
}
