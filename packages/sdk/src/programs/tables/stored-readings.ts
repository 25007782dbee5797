// The ways in which an earlier release read an original. A check only tries them if today's doesn't yield the job's data.
import { nameKey, type Program, splitNames, takesCandidates } from "@quorate/programs";
import { type Cells, createDecoder, matchHeading } from "@quorate/tables/internal";
import type { TableChoices } from "./record.ts";

/** How a stored job's table may have been read differently from today. */
export type StoredReading = {
  readonly hasStarredTotals?: true;
  readonly encoding?: string;
  /** Undefined if that release refused the table. */
  readonly adjust?: (cells: Cells) => Cells | undefined;
  /** It voids ballots that count today. Nothing shows which release made a job, so its verdict has to say that. */
  readonly voidsBallots?: true;
};

/** It has a character for every byte, so a cell's bytes can be restored. */
const BYTEWISE = "windows-1252";
/** The first that fits wins. */
const ENCODINGS: readonly string[] = [
  "utf-8",
  ...[1252, 1250, 1251, 1253, 1254, 1255, 1256, 1257, 1258, 874].map((page) => `windows-${page}`),
  ...["macintosh", "iso-8859-15", "iso-8859-2", "cp850", "cp437", "cp852", "ibm866", "koi8-r"],
  ...["shift_jis", "euc-jp", "euc-kr", "gbk", "big5"],
];
const BEYOND_ASCII = /\P{ASCII}/u;

/** @param isEncodingKnown Whether the original shows its encoding, or the reader states it. */
export function listStoredReadings(
  { program, settings }: { readonly program: Program; readonly settings: Readonly<Record<string, string>> },
  choices: TableChoices = {},
  isEncodingKnown: boolean,
): readonly StoredReading[] {
  // A stored job may lack every row with asterisks. Naming those rows tells the reader more than a refusal would.
  if (!takesCandidates(program)) return [{ hasStarredTotals: true }];

  const { encoding = BYTEWISE, time, spellings, exemptIds, ranking } = choices;
  const isNew = (spellings ?? exemptIds ?? ranking?.separator) !== undefined;
  if (isNew) return [];

  const restore = (cells: Cells): Cells | undefined => restoreNames(cells, choices, splitNames(settings.candidates));
  const mayBeByCell = !isEncodingKnown && (encoding === BYTEWISE || /^utf/i.test(encoding));
  const byCell: readonly StoredReading[] = mayBeByCell ? [{ encoding: BYTEWISE, adjust: restore }] : [];
  if (time === undefined) return byCell;

  const untimed = [{}, ...byCell].map(
    ({ adjust = (cells) => cells, ...reading }: StoredReading): StoredReading => ({
      ...reading,
      adjust(cells) {
        const named = adjust(cells);
        return named && withoutSpacedTimes(named, time);
      },
      voidsBallots: true,
    }),
  );
  return [...byCell, ...untimed];
}

/** A stored count couldn't read `3:04:05 p. m.`. */
function withoutSpacedTimes(table: Cells, column: string): Cells {
  const place = table.columns.indexOf(matchHeading(column, table.columns));
  const hide = (cell: string, at: number): string => (at === place && /[ap]\.?\s+m/i.test(cell) ? "?" : cell);
  return { ...table, rows: table.rows.map((row) => ({ ...row, cells: row.cells.map(hide) })) };
}

/**
 * A stored count read each cell in the encoding in which it spells an announced name, so its original may mix several.
 *
 * @returns Undefined if none gives the letters of the candidates' names.
 */
function restoreNames(table: Cells, choices: TableChoices, candidates: readonly string[]): Cells | undefined {
  const alphabet = createDecoder(BYTEWISE).decode(Uint8Array.from({ length: 256 }, (_, byte) => byte));
  const keys = new Set([...candidates, ...listNames(choices)].map(nameKey));
  const restored = new Map<string, string>();
  const restore = (text: string): string => {
    if (!BEYOND_ASCII.test(text)) return text;

    const toBytes = (): Uint8Array => Uint8Array.from(text, (character) => alphabet.indexOf(character));
    const reading = restored.get(text) ?? pickReading(toBytes(), keys);
    restored.set(text, reading);
    return reading;
  };

  const { columns, rows, source } = table;
  const { names, titles, blt } = source;
  const result = {
    ...table,
    columns: columns.map(restore),
    rows: rows.map((row) => ({ ...row, cells: row.cells.map(restore) })),
    source: {
      ...source,
      names: names.map(restore),
      titles: titles.map(restore),
      ...(blt && { blt: { ...blt, names: blt.names.map(restore), withdrawn: blt.withdrawn.map(restore) } }),
    },
  };

  const foreign = candidates.filter((name) => [...name.normalize("NFC")].some((letter) => !alphabet.includes(letter)));
  const texts = [...restored.values()].map(nameKey);
  const isSpelled = (name: string): boolean => texts.some((text) => text.includes(nameKey(name)));
  return foreign.length === 0 || foreign.some(isSpelled) ? result : undefined;
}

function listNames(choices: TableChoices): readonly string[] {
  const { columns = {}, ranking, unique = "", time = "", where = {}, privateFilters = {}, ignore = [] } = choices;
  const filters = Object.entries(where).flatMap(([column, { keep }]) => [column, ...keep]);
  const others = [...filters, ...Object.keys(privateFilters), ...ignore];
  return [...Object.values(columns), ...(ranking?.columns ?? []), unique, time, ...others];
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
