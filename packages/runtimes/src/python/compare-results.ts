import { equalBytes, readProgramResult } from "@quorate/core";

/** The first line in which two results differ. */
export type Difference = {
  /** Undefined for the standard output. */
  readonly file: string | undefined;
  readonly line: number;
  /** A quoted excerpt from each result. Undefined where it has no such line. */
  readonly excerpts: readonly (string | undefined)[];
};

const NEWLINE = 0x0a;
/** How much of a long line is shown on each side of the difference. */
const CONTEXT_BYTES = 50;

/** Compares the output of two runs, and then the files that they wrote, in any order. */
export function findDifference(one: Uint8Array, other: Uint8Array): Difference | undefined {
  const results = [readProgramResult(one), readProgramResult(other)];
  const names = new Set(results.flatMap(({ files }) => [...files.keys()]));

  for (const file of [undefined, ...names]) {
    const [first, second] = results.map(({ output, files }) => (file === undefined ? output : files.get(file)));
    if (first !== undefined && second !== undefined && equalBytes(first, second)) continue;

    const common = getCommonStart(first, second);
    const line = common.reduce((count, byte) => count + Number(byte === NEWLINE), 1);
    return { file, line, excerpts: [first, second].map((bytes) => bytes && quoteLine(bytes, common)) };
  }
  return undefined;
}

function getCommonStart(one: Uint8Array = new Uint8Array(), other: Uint8Array = new Uint8Array()): Uint8Array {
  const end = one.findIndex((byte, at) => byte !== other[at]);
  return end === -1 ? one : one.subarray(0, end);
}

function quoteLine(bytes: Uint8Array, common: Uint8Array): string | undefined {
  const start = common.lastIndexOf(NEWLINE) + 1;
  if (start > 0 && start === bytes.length) return undefined;

  const newline = bytes.indexOf(NEWLINE, start);
  const end = newline === -1 ? bytes.length : newline;
  const from = Math.max(start, common.length - CONTEXT_BYTES);
  const to = Math.min(end, common.length + CONTEXT_BYTES);

  const text = new TextDecoder().decode(bytes.subarray(from, to));
  return JSON.stringify(`${from > start ? "…" : ""}${text}${to < end ? "…" : ""}`);
}
