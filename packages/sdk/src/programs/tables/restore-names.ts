// A stored count has no encoding of its own. It read each cell in the one in which that spells an announced name.
import { nameKey } from "@quorate/programs";
import { type Cells, createDecoder, matchHeading } from "@quorate/tables/internal";
import { listPickingFilters } from "./left-out.ts";
import type { TableChoices } from "./record.ts";

/** It has a character for every byte, so a cell's bytes can be restored. */
export const BYTEWISE = "windows-1252";

/** The first that fits wins. */
const ENCODINGS: readonly string[] = [
  "utf-8",
  ...[1252, 1250, 1251, 1253, 1254, 1255, 1256, 1257, 1258, 874].map((page) => `windows-${page}`),
  ...["macintosh", "iso-8859-15", "iso-8859-2", "cp850", "cp437", "cp852", "ibm866", "koi8-r"],
  ...["shift_jis", "euc-jp", "euc-kr", "gbk", "big5"],
];
const BEYOND_ASCII = /\P{ASCII}/u;

/** A cell's text, with the encodings that give it. */
type Reading = { readonly text: string; readonly encodings: readonly string[]; readonly isName: boolean };

/**
 * @param table It was read as {@link BYTEWISE}.
 * @returns Undefined if no encoding gives the letters of the candidates' names. It's mixed if no single one gives all
 *   the names, or if a voter's ID is UTF-8 in a file that isn't.
 */
export function restoreNames(
  table: Cells,
  choices: TableChoices,
  candidates: readonly string[],
): { readonly cells: Cells; readonly isMixed: boolean } | undefined {
  const alphabet = createDecoder(BYTEWISE).decode(Uint8Array.from({ length: 256 }, (_, byte) => byte));
  const keys = new Set([...candidates, ...listNames(choices)].map(nameKey));
  const readings = new Map<string, Reading>();
  const restore = (text: string): string => {
    if (!BEYOND_ASCII.test(text)) return text;

    const toBytes = (): Uint8Array => Uint8Array.from(text, (character) => alphabet.indexOf(character));
    const reading = readings.get(text) ?? pickReading(toBytes(), keys);
    readings.set(text, reading);
    return reading.text;
  };
  const cells = mapTexts(table, restore);

  const foreign = candidates.filter((name) => [...name.normalize("NFC")].some((letter) => !alphabet.includes(letter)));
  const texts = [...readings.values()].map(({ text }) => nameKey(text));
  const isSpelled = (name: string): boolean => texts.some((text) => text.includes(nameKey(name)));
  if (foreign.length > 0 && !foreign.some(isSpelled)) return undefined;

  const names = [...readings.values()].filter(({ isName }) => isName);
  const hasOneEncoding = ENCODINGS.some((encoding) => names.every(({ encodings }) => encodings.includes(encoding)));
  const place = choices.unique === undefined ? -1 : cells.columns.indexOf(matchHeading(choices.unique, cells.columns));
  const hasUtf8Id = table.rows.some((row) => readings.get(row.cells[place] ?? "")?.encodings.includes("utf-8"));
  return { cells, isMixed: !hasOneEncoding || hasUtf8Id };
}

function mapTexts(table: Cells, map: (text: string) => string): Cells {
  const { columns, rows, source } = table;
  const { names, titles, blt } = source;
  return {
    ...table,
    columns: columns.map(map),
    rows: rows.map((row) => ({ ...row, cells: row.cells.map(map) })),
    source: {
      ...source,
      names: names.map(map),
      titles: titles.map(map),
      ...(blt && { blt: { ...blt, names: blt.names.map(map), withdrawn: blt.withdrawn.map(map) } }),
    },
  };
}

/** No hash covers a private filter's column, so it only counts if that filter gets a caveat. */
function listNames(choices: TableChoices): readonly string[] {
  const { columns = {}, ranking, unique = "", time = "", where = {}, ignore = [] } = choices;
  const filters = Object.entries(where).flatMap(([column, { keep }]) => [column, ...keep]);
  const picking = listPickingFilters(choices).map(([column]) => column);
  return [...Object.values(columns), ...(ranking?.columns ?? []), unique, time, ...filters, ...picking, ...ignore];
}

/** A cell can list several names. */
function pickReading(bytes: Uint8Array, keys: ReadonlySet<string>): Reading {
  const texts = ENCODINGS.map((encoding) => tryDecoding(bytes, encoding));
  const scores = texts.map((text) => {
    if (text === undefined) return -1;

    const parts = [text, ...text.split(/[;|=]/), ...text.split(",")];
    return parts.filter((part) => BEYOND_ASCII.test(part) && keys.has(nameKey(part))).length;
  });

  const best = Math.max(...scores);
  const text = texts[scores.indexOf(best)] as string;
  // Some encodings make a lone letter invisible, which then matches a missing heading.
  const isName = best > 0 && nameKey(text) !== "";
  return { text, encodings: ENCODINGS.filter((_, at) => texts[at] === text), isName };
}

function tryDecoding(bytes: Uint8Array, encoding: string): string | undefined {
  const decoder = createDecoder(encoding);
  try {
    return decoder.decode(bytes) + decoder.end();
  } catch {
    return undefined;
  }
}
