import { equalBytes } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { toLetters, unpack } from "./unpack.ts";

/** Whether two numbers count as the same. */
type Tolerance = (one: number, other: number) => boolean;

/** In a CSV file, a comma between digits is no thousands separator. */
const NUMBERS = [/(\d+(?:\.\d+)?(?:e[-+]?\d+)?)/i, /(\d+(?:,\d{3})*(?:\.\d+)?(?:e[-+]?\d+)?)/i];
/** How much of a long line is shown on each side of the difference. */
const CONTEXT = 30;
/** The folder of a result's written files. */
const FILES = "files/";

/**
 * Compares two runs, apart from the timestamps in archives and documents.
 *
 * @returns The first difference, such as `the output has "10" instead of "37"`. Undefined if there is none, or if this
 *   machine couldn't finish a run.
 */
export async function compareRuns(found: RunResult, other: RunResult, isNear?: Tolerance): Promise<string | undefined> {
  if (found.kind === "report" || other.kind === "report") return undefined;
  if (found.kind === "failed") return other.kind === "ok" ? "it fails instead of giving a result" : undefined;
  if (other.kind === "failed") return "it gives a result instead of failing";

  return await compareContents(found.output, other.output, undefined, isNear);
}

/** @param file Undefined for the standard output. */
async function compareContents(
  found: Uint8Array,
  other: Uint8Array,
  file: string | undefined,
  isNear: Tolerance | undefined,
): Promise<string | undefined> {
  if (equalBytes(found, other)) return undefined;

  const [parts, otherParts] = [await unpack(found), await unpack(other)];
  if (parts === undefined && otherParts === undefined) return compareLines(found, other, file ?? "the output", isNear);
  if (parts === undefined || otherParts === undefined) return "it writes other files";

  for (const name of new Set([...parts.keys(), ...otherParts.keys()])) {
    const inner = file ?? (name.startsWith(FILES) ? name.slice(FILES.length) : undefined);
    const [part, otherPart] = [parts.get(name), otherParts.get(name)];
    if (part === undefined || otherPart === undefined) return `${inner ?? "the output"} is only in one of the results`;

    const difference = await compareContents(part, otherPart, inner, isNear);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

function compareLines(
  found: Uint8Array,
  other: Uint8Array,
  place: string,
  isNear: Tolerance | undefined,
): string | undefined {
  const [lines, otherLines] = [toLetters(found).split("\n"), toLetters(other).split("\n")];
  const differs = (line: string, at: number): boolean => !isSameLine(line, otherLines[at], isNear);

  const first = lines.findIndex(differs);
  if (first === -1 && lines.length === otherLines.length) return undefined;
  if (found.includes(0)) return `${place} differs`;

  const readLine = (bytes: Uint8Array): string =>
    new TextDecoder().decode(bytes).split("\n")[first === -1 ? lines.length : first] ?? "";
  const [line, otherLine] = [readLine(found), readLine(other)];
  let column = 0;
  while (column < line.length && line[column] === otherLine[column]) column += 1;

  const quote = (text: string): string => JSON.stringify(text.slice(Math.max(0, column - CONTEXT), column + CONTEXT));
  return `${place} has ${quote(line)} instead of ${quote(otherLine)}`;
}

function isSameLine(line: string, other: string | undefined, isNear: Tolerance | undefined): boolean {
  if (line === other) return true;
  if (other === undefined || isNear === undefined) return false;

  const toNumber = (text = ""): number => Number(text.replaceAll(",", ""));
  return NUMBERS.some((number) => {
    // Every second piece is a number.
    const [pieces, others] = [line.split(number), other.split(number)];
    const isSame = (piece: string, at: number): boolean =>
      piece === others[at] || (at % 2 === 1 && isNear(toNumber(piece), toNumber(others[at])));
    return pieces.length === others.length && pieces.every(isSame);
  });
}
