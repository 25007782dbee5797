// Opens ballots that were saved as text. Voters write all but its first line, so nothing below that is searched for a
// delimiter, a format or a language.
import type { ReadOptions } from "../../types.ts";
import { readBlt } from "./blt-source.ts";
import { findBallotDelimiter, isNoDirective } from "./dialect.ts";
import { createDecoder, detectBom } from "./encodings.ts";
import type { Source } from "./source.ts";
import { CsvSplitter, TableProblem } from "./split-csv.ts";

/** It has a character for every byte, so the bytes of a name in another encoding can be restored. */
export const FALLBACK_ENCODING = "windows-1252";

const [LINE_FEED, RETURN] = [10, 13];
/** Rows to search for the heading. */
const HEAD = 200;

type Decoded = { readonly text: string; readonly encoding: string; readonly evidence: string };

/**
 * Opens a CSV or BLT file, and never has a doubt.
 *
 * @throws TableProblem
 */
export function openBallotText(bytes: Uint8Array, options: ReadOptions): Source {
  const { text, encoding, evidence } = decode(bytes, options.encoding);
  const blt = readBlt(text);
  if (blt !== undefined)
    return { ...blt, known: { format: "csv", encoding }, evidence: { encoding: evidence }, doubts: [] };
  if (/\.blt$/i.test(options.name ?? ""))
    throw new TableProblem("a BLT file starts with the numbers of candidates and seats; remove any comment above them");

  const delimiter = options.delimiter ?? findBallotDelimiter(text, options.header);
  // The text is in memory already, so no comment is too long.
  const rows = new CsvSplitter(delimiter, true, Number.POSITIVE_INFINITY).push(text, true).filter(isNoDirective);
  return {
    known: { format: "csv", encoding, delimiter },
    evidence: { encoding: evidence, delimiter: options.delimiter === undefined ? "the heading has it" : "as you said" },
    doubts: [],
    head: rows.slice(0, HEAD + (options.header ?? 0)),
    async *rows() {
      yield rows;
    },
  };
}

function decode(bytes: Uint8Array, stated: string | undefined): Decoded {
  const marked = detectBom(bytes) ?? findByteOrder(bytes);
  if (marked !== undefined)
    return { text: new TextDecoder(marked).decode(bytes), encoding: marked, evidence: "its first line shows it" };

  const isOlder = stated !== undefined && !/^utf/i.test(stated);
  const encoding = isOlder ? stated : FALLBACK_ENCODING;
  const decoder = createDecoder(encoding);
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return { text, encoding: "utf-8", evidence: "every letter is valid UTF-8" };
  } catch {
    const text = decoder.decode(bytes) + decoder.end();
    return { text, encoding, evidence: isOlder ? "as you said" : "it isn't UTF-8" };
  }
}

/** Recognizes UTF-16 by the zeros in the first line. */
function findByteOrder(bytes: Uint8Array): string | undefined {
  const end = bytes.findIndex((byte) => byte === LINE_FEED || byte === RETURN);
  const line = bytes.subarray(0, end < 0 ? undefined : end);
  const countZeros = (parity: number): number => line.filter((byte, at) => byte === 0 && at % 2 === parity).length;

  const [even, odd] = [countZeros(0), countZeros(1)];
  if (even + odd === 0) return undefined;
  return odd >= even ? "utf-16le" : "utf-16be";
}
