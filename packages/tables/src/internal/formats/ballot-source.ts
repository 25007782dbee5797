// Opens ballots that were saved as text. Voters write all but its first line, so nothing below that is searched for a
// delimiter, a format or a language.
import type { ReadOptions } from "../../types.ts";
import { readBlt } from "./blt-source.ts";
import { isNoDirective } from "./csv-source.ts";
import { createDecoder, detectBom } from "./encodings.ts";
import type { Source } from "./source.ts";
import { CsvSplitter, type RawRow, TableProblem } from "./split-csv.ts";

/** It has a character for every byte, so the bytes of a name in another encoding can be restored. */
export const FALLBACK_ENCODING = "windows-1252";

const DELIMITERS = ["\t", ";", ",", "|"];
const FIRST_ROW = /^(?:(?<=^|[,;\t|]) *"(?:[^"]|"")*"|[^\r\n])*/;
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

  const delimiter = options.delimiter ?? findDelimiter(text, options.header);
  const rows = split(text, delimiter).filter(isNoDirective);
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

/** @param header The heading's line, if it isn't the first. */
function findDelimiter(text: string, header = 1): string {
  const [, declared] = /^sep=([^\r\n])\r?\n/i.exec(text) ?? [];
  if (declared !== undefined) return declared;

  const above = new RegExp(`^(?:[^\\r\\n]*(?:\\r\\n?|\\n)){${header - 1}}(?: *[\\r\\n])*`);
  const [heading = ""] = FIRST_ROW.exec(text.replace(above, "")) ?? [];
  const scores = DELIMITERS.map((delimiter) => {
    const cells = splitHeading(heading, delimiter);
    // A mark with a space after it is more likely part of a question.
    const spaced = cells.filter((cell) => cell.startsWith(" ")).length;
    return { delimiter, width: cells.length, isProse: Number(spaced >= (cells.length - 1) / 2) };
  });

  const [best] = scores.filter(({ width }) => width > 1).sort((a, b) => a.isProse - b.isProse || b.width - a.width);
  return best?.delimiter ?? ",";
}

/** Empty if its quotes don't fit this delimiter. */
function splitHeading(heading: string, delimiter: string): readonly string[] {
  try {
    return split(heading, delimiter)[0]?.cells ?? [];
  } catch (error) {
    if (error instanceof TableProblem) return [];
    throw error;
  }
}

/** The text is in memory already, so no comment is too long. */
function split(text: string, delimiter: string): readonly RawRow[] {
  return new CsvSplitter(delimiter, true, Number.POSITIVE_INFINITY).push(text, true);
}
