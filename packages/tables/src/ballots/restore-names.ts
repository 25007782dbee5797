// A file that isn't UTF-8 doesn't say what it is, and a guess from its words would be up to the voters. So each cell is
// read on its own, in the encoding in which it spells an announced name.
import { nameKey } from "@quorate/programs";
import { FALLBACK_ENCODING } from "../internal/formats/ballot-source.ts";
import { createDecoder } from "../internal/formats/encodings.ts";
import { TableProblem } from "../internal/formats/split-csv.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { Cells } from "../read-table.ts";

/** The first that fits wins. */
const ENCODINGS: readonly string[] = [
  "utf-8",
  ...[1252, 1250, 1251, 1253, 1254, 1255, 1256, 1257, 1258, 874].map((page) => `windows-${page}`),
  ...["macintosh", "iso-8859-15", "iso-8859-2", "cp850", "cp437", "cp852", "ibm866", "koi8-r"],
  ...["shift_jis", "euc-jp", "euc-kr", "gbk", "big5"],
];
const BEYOND_ASCII = /\P{ASCII}/u;

/**
 * Restores the candidates, headings and filters' values in a table that was read as Windows-1252.
 *
 * @throws TableProblem if saving the table seems to have lost letters of the candidates' names.
 */
export function restoreNames(table: Cells, mapping: TableMapping, candidates: readonly string[]): Cells {
  const { columns, rows, source } = table;
  if (source.known.encoding !== FALLBACK_ENCODING) return table;

  const alphabet = createDecoder(FALLBACK_ENCODING).decode(Uint8Array.from({ length: 256 }, (_, byte) => byte));
  const keys = new Set([...candidates, ...listNames(mapping)].map(nameKey));
  const restored = new Map<string, string>();
  const restore = (text: string): string => {
    if (!BEYOND_ASCII.test(text)) return text;
    if (restored.has(text)) return restored.get(text) as string;

    const bytes = Uint8Array.from(text, (character) => alphabet.indexOf(character));
    const reading = pickReading(bytes, keys);
    restored.set(text, reading);
    return reading;
  };

  const { blt } = source;
  const result = {
    ...table,
    columns: columns.map(restore),
    rows: rows.map((row) => ({ ...row, cells: row.cells.map(restore) })),
    source: {
      ...source,
      names: source.names.map(restore),
      titles: source.titles.map(restore),
      ...(blt && { blt: { ...blt, names: blt.names.map(restore), withdrawn: blt.withdrawn.map(restore) } }),
    },
  };

  const foreign = candidates.filter((name) => [...name.normalize("NFC")].some((letter) => !alphabet.includes(letter)));
  const texts = [...restored.values()].map(nameKey);
  if (foreign.length > 0 && !foreign.map(nameKey).some((key) => texts.some((text) => text.includes(key))))
    throw new TableProblem(
      `it isn't UTF-8, and its encoding can't spell "${foreign[0]}"; export it again as CSV in UTF-8, or as .xlsx`,
    );
  return result;
}

function listNames({ columns, ranking, unique = "", time = "", where = {}, ignore }: TableMapping): readonly string[] {
  const filters = Object.entries(where).flatMap(([column, { keep }]) => [column, ...keep]);
  return [...Object.values(columns), ...(ranking?.columns ?? []), unique, time, ...filters, ...ignore];
}

/** A cell can list several names. */
function pickReading(bytes: Uint8Array, keys: ReadonlySet<string>): string {
  const readings = ENCODINGS.flatMap((encoding) => tryDecoding(bytes, encoding) ?? []);
  const scores = readings.map((text) => {
    const parts = [text, ...text.split(/[;|=]/), ...text.split(",")];
    return parts.filter((part) => BEYOND_ASCII.test(part) && keys.has(nameKey(part))).length;
  });
  return readings[scores.indexOf(Math.max(...scores))] as string;
}

function tryDecoding(bytes: Uint8Array, encoding: string): string | undefined {
  const decoder = createDecoder(encoding);
  try {
    return decoder.decode(bytes) + decoder.end();
  } catch {
    return undefined;
  }
}
