// Opens ballots that were saved as text. Voters write all but its first line, so nothing below that is searched for a
// delimiter, a format or a language.
import type { ReadOptions } from "../../types.ts";
import { readBlt } from "./blt-source.ts";
import { findBallotDelimiter, isNoDirective } from "./dialect.ts";
import type { Bytes, Source } from "./source.ts";
import { CsvSplitter, TableProblem } from "./split-csv.ts";
import { openText } from "./text.ts";

/** Rows to search for the heading. */
const HEAD = 200;

/**
 * Opens a CSV or BLT file, whose only doubt can be its encoding.
 *
 * @throws TableProblem
 */
export async function openBallotText(bytes: Bytes, options: ReadOptions): Promise<Source> {
  const { encoding, evidence, doubts, pieces } = await openText(bytes, options.encoding, true);
  let text = "";
  for await (const piece of pieces()) text += piece;

  const blt = readBlt(text);
  if (blt !== undefined)
    return { ...blt, known: { format: "csv", encoding }, evidence: { encoding: evidence }, doubts };
  if (/\.blt$/i.test(options.name ?? ""))
    throw new TableProblem("a BLT file starts with the numbers of candidates and seats; remove any comment above them");

  const delimiter = options.delimiter ?? findBallotDelimiter(text, options.header);
  // The text is in memory already, so no comment is too long.
  const rows = new CsvSplitter(delimiter, true, Number.POSITIVE_INFINITY).push(text, true).filter(isNoDirective);
  return {
    known: { format: "csv", encoding, delimiter },
    evidence: { encoding: evidence, delimiter: options.delimiter === undefined ? "the heading has it" : "as you said" },
    doubts,
    head: rows.slice(0, HEAD + (options.header ?? 0)),
    async *rows() {
      yield rows;
    },
  };
}
