import type { Doubt, ReadOptions } from "../../types.ts";
import { findDelimiters, isNoDirective } from "./dialect.ts";
import { isSapList, stripSapBorders } from "./sap-list.ts";
import type { Bytes, Source } from "./source.ts";
import { CsvSplitter, MAX_ROW_LENGTH, type RawRow } from "./split-csv.ts";
import { type OpenText, openText } from "./text.ts";

/** Characters to sample for the delimiter and column names, if they span several lines. */
const HEAD = 262_144;

/**
 * Detects a CSV file's dialect. The file may be larger than memory, so it's streamed once for its encoding and once for
 * its rows.
 *
 * @throws TableProblem
 */
export async function openCsv(bytes: Bytes, options: ReadOptions): Promise<Source> {
  const source = await openText(bytes, options.encoding);
  const { encoding, evidence } = source;
  const { text, isWhole } = await readHead(source);
  const isList = (options.delimiter ?? "|") === "|" && isSapList(text);
  const known = isList ? "|" : options.delimiter;
  const delimiters = known === undefined ? findDelimiters(text, isWhole, options.expected) : [known];
  const delimiter = delimiters[0] as string;
  const isLenient = options.expected?.isLenient;
  const plain = (rows: readonly RawRow[]): RawRow[] => (isList ? stripSapBorders(rows) : rows.filter(isNoDirective));
  return {
    known: { format: "csv", encoding, delimiter },
    evidence: {
      encoding: evidence,
      delimiter: options.delimiter === undefined ? "every row has the same number of cells with it" : "as you said",
    },
    doubts: [...source.doubts, ...delimiterDoubt(delimiters, text)],
    head: plain(new CsvSplitter(delimiter, isLenient).push(text, isWhole)),
    async *rows() {
      const splitter = new CsvSplitter(delimiter, isLenient);
      let isEnded = true;
      for await (const piece of source.pieces()) {
        if (piece !== "") isEnded = /[\r\n"]/.test(piece.slice(-1));
        yield plain(splitter.push(piece));
      }
      yield plain(splitter.push("", true).map((row) => (isEnded ? row : { ...row, isUnended: true })));
    },
  };
}

async function readHead(source: OpenText): Promise<{ readonly text: string; readonly isWhole: boolean }> {
  let text = "";
  for await (const piece of source.pieces()) {
    text += piece;
    const isEnough = text.length > HEAD && text.slice(0, HEAD).split("\n", 20).length === 20;
    if (isEnough || text.length > 3 * MAX_ROW_LENGTH)
      return { text: isEnough ? text.slice(0, HEAD) : text, isWhole: false };
  }
  return { text, isWhole: true };
}

function delimiterDoubt(delimiters: readonly string[], text: string): readonly Doubt[] {
  if (delimiters.length < 2) return [];
  const lines = text.split(/\r\n|\r|\n/, 20);
  const at = Math.max(
    0,
    lines.findIndex((line) => delimiters.some((delimiter) => line.includes(delimiter))),
  );
  const first = lines[at] ?? "";
  return [
    {
      option: "delimiter",
      question: "What divides the columns?",
      line: at + 1,
      readings: delimiters.map((value) => ({ value, meaning: first.split(value).join(" | ").slice(0, 200) })),
    },
  ];
}
