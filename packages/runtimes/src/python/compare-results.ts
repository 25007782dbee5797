import { equalBytes, readProgramResult } from "@quorate/core/internal";

/** A line in which two results differ. */
export type Difference = {
  /** Undefined for the standard output. */
  readonly file: string | undefined;
  /** Undefined for a file that isn't text. */
  readonly line: number | undefined;
  /** A quoted excerpt from each result. Undefined where it has no such line. */
  readonly excerpts: readonly (string | undefined)[];
};

const NEWLINE = 0x0a;
/** How much of a long line is shown on each side of the difference. */
const CONTEXT_BYTES = 50;

/**
 * Compares the output of two runs, and then the files that they wrote, in any order.
 *
 * @param reseeded The first run with other random numbers. Lines that they change are skipped.
 */
export function* findDifferences(
  one: Uint8Array,
  other: Uint8Array,
  reseeded: Uint8Array = one,
): Generator<Difference> {
  const results = [one, other, reseeded].map((bytes) => readProgramResult(bytes));
  const names = new Set(results.flatMap(({ files }) => [...files.keys()]));

  for (const file of [undefined, ...names]) {
    const contents = results.map(({ output, files }) => (file === undefined ? output : files.get(file)));
    if (isSame(contents[0], contents[1])) continue;

    if (file !== undefined && contents.every((bytes) => bytes?.includes(0))) {
      if (isSame(contents[0], contents[2])) yield { file, line: undefined, excerpts: [] };
      continue;
    }

    const readers = contents.map(readLines);
    for (let line = 1; ; line++) {
      const [first, second, again] = readers.map((reader) => reader.next().value);
      if (first === undefined && second === undefined) break;
      if (isSame(first, second) || !isSame(first, again)) continue;

      const column = countCommonBytes(first, second);
      yield { file, line, excerpts: [first, second].map((bytes) => bytes && quoteLine(bytes, column)) };
    }
  }
}

/** Each line includes its newline. An empty file has one line, and a missing file has none. */
function* readLines(bytes: Uint8Array | undefined): Generator<Uint8Array, undefined> {
  if (bytes === undefined) return;

  let start = 0;
  do {
    const end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length;
    yield bytes.subarray(start, end);
    start = end;
  } while (start < bytes.length);
}

function isSame(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  return one === undefined || other === undefined ? one === other : equalBytes(one, other);
}

function countCommonBytes(one: Uint8Array = new Uint8Array(), other: Uint8Array = new Uint8Array()): number {
  const end = one.findIndex((byte, at) => byte !== other[at]);
  return end === -1 ? one.length : end;
}

function quoteLine(bytes: Uint8Array, column: number): string {
  const end = bytes.at(-1) === NEWLINE ? bytes.length - 1 : bytes.length;
  const from = Math.max(0, column - CONTEXT_BYTES);
  const to = Math.min(end, column + CONTEXT_BYTES);

  const text = new TextDecoder().decode(bytes.subarray(from, to));
  return JSON.stringify(`${from > 0 ? "…" : ""}${text}${to < end ? "…" : ""}`);
}
