import { DAY_S, listMoments } from "./cells.ts";
import type { ColumnDoubt, ColumnEvidence } from "./column-evidence.ts";
import type { ImportMapping } from "./mapping.ts";
import { isHireDate, isKnownAs, isLastDay } from "./presets.ts";
import type { Row } from "./row.ts";
import { classifyHeading } from "./vocabulary.ts";

/** Nobody on a payroll is younger. */
const WORKING_AGE_S = 14 * 365 * DAY_S;
/** Hire dates are rarely further ahead. */
const NOTICE_S = 90 * DAY_S;
/** Dates outside this range stand for "none". */
const [EARLIEST, LATEST] = [Date.UTC(1901, 0) / 1_000, Date.UTC(2099, 0) / 1_000];
/** A column that starts with this many other cells isn't parsed any further. */
const MAX_OTHERS = 100;
/** A spreadsheet's number for January 1, 1970. */
const EPOCH_SERIAL = 25_569;

type Tally = {
  dates: number;
  /** Some dates are a spreadsheet's day numbers, which amounts and postal codes resemble. */
  hasSerials?: boolean;
  /** Distinct cells that have digits but aren't dates. */
  readonly others: Set<string>;
  earliest: number;
  latest: number;
  /** The columns that had an earlier date in every row. */
  follows?: readonly string[];
  /** The first line whose current record outlasts the date. */
  outlasted?: number;
  /** The first line whose record ended before the date. */
  resumed?: number;
  /** The first line whose current record begins before a future date. */
  anticipated?: number;
};

/** Finds unused columns whose dates could end a record, or resume one. */
export function createDateEvidence(
  mapping: ImportMapping,
  isUnused: (column: string) => boolean,
  today: number,
): ColumnEvidence {
  const starts = mapping.records.flatMap(({ validFrom }) => (typeof validFrom === "string" ? [] : validFrom.column));
  const tallies = new Map<string, Tally>();
  let rows = 0;

  const isLikeBirths = (column: string): boolean => {
    const { latest, dates, follows = [] } = tallies.get(column) as Tally;
    const isOfEmployment = [column, ...follows].some((one) => starts.includes(one));
    return !isOfEmployment && latest < today - WORKING_AGE_S && dates * 2 > rows;
  };

  function judge(column: string, tally: Tally): ColumnDoubt | undefined {
    const { dates, others, earliest, latest, follows = [], outlasted, resumed, anticipated } = tally;
    const doubt = (kind: ColumnDoubt["kind"], line: number | undefined, why: string): ColumnDoubt | undefined =>
      line === undefined ? undefined : { kind, column, line, why, labels: [], isByShape: kind !== "first-day" };
    const lastDay = doubt("last-day", outlasted, "has dates that could be last days");
    const topic = classifyHeading(column);
    if (isLastDay(column)) return lastDay && { ...lastDay, isAboutLeaving: true };
    if (topic === "leaving" && lastDay !== undefined) return { ...lastDay, isAboutLeaving: true };
    if (topic === "unrelated") return undefined;
    if (topic === "hire" && anticipated !== undefined)
      return doubt("first-day", anticipated, "has a first day in the future, for a record that begins earlier");
    if (tally.hasSerials && (others.size > 0 || dates === rows)) return undefined;

    const isReportDate = rows > 1 && dates === rows && earliest === latest;
    const isExplained = isHireDate(column) || isKnownAs(column, ["born", "from"]) || isLikeBirths(column);
    if (dates < others.size || isReportDate || isExplained) return undefined;

    // Everybody has a birth date and a hire date, but only some have a last day, which comes after both.
    const followsHire = follows.some((other) => !isLikeBirths(other) && !tallies.get(other)?.hasSerials);
    const couldEnd = dates < rows || latest > today + NOTICE_S || followsHire;
    if (!couldEnd) return undefined;
    return doubt("rehire-date", resumed, "has a date after a last day, as if somebody was rehired") ?? lastDay;
  }

  return {
    see(row, { validFrom, validUntil }) {
      rows += 1;
      const days = new Map<string, number>();
      for (const [column, text] of row.values) {
        if (!(isUnused(column) || starts.includes(column)) || !/[1-9]/.test(text)) continue;
        const tally = tallies.get(column) ?? { dates: 0, others: new Set(), earliest: LATEST, latest: EARLIEST };
        tallies.set(column, tally);
        if (tally.dates < MAX_OTHERS && tally.others.size >= MAX_OTHERS) continue;

        const serial = readSerial(text.trim(), today);
        if (serial !== undefined) tally.hasSerials = true;

        const day = serial ?? estimateDay(row, column, today);
        if (Number.isNaN(day) && tally.others.size < MAX_OTHERS) tally.others.add(text);
        if (day > EARLIEST && day < LATEST && day !== 0) days.set(column, day);
      }

      for (const [column, day] of days) {
        const tally = tallies.get(column) as Tally;
        tally.dates += 1;
        tally.earliest = Math.min(tally.earliest, day);
        tally.latest = Math.max(tally.latest, day);
        tally.follows = (tally.follows ?? [...days.keys()]).filter((other) => (days.get(other) ?? day) < day);
        if (validUntil >= today && day + DAY_S <= validUntil) tally.outlasted ??= row.line;
        if (validUntil < today && day > validUntil && day <= today) tally.resumed ??= row.line;
        if (validUntil >= today && day > today && validFrom + DAY_S <= day) tally.anticipated ??= row.line;
      }
    },
    doubts: () => [...tallies].flatMap(([column, tally]) => (isUnused(column) ? (judge(column, tally) ?? []) : [])),
  };
}

/** Whether {@link createDateEvidence} takes a cell for a date. */
export function isDateCell(row: Row, column: string, today: number): boolean {
  const serial = readSerial(row.values.get(column)?.trim() ?? "", today);
  return !Number.isNaN(serial ?? estimateDay(row, column, today));
}

/** Reads a date that lost its format in a spreadsheet, in Unix seconds. */
function readSerial(text: string, today: number): number | undefined {
  // This one is December 31, 9999.
  if (text === "2958465") return LATEST;
  if (!/^[3-5]\d{4}(?:\.0)?$/.test(text)) return undefined;

  const day = (Number(text) - EPOCH_SERIAL) * DAY_S;
  return day < today + 5 * 365 * DAY_S ? day : undefined;
}

/** Reads a date in Unix seconds, even one that's too ambiguous to store. Returns NaN for anything else. */
function estimateDay(row: Row, column: string, today: number): number {
  const text = (row.values.get(column)?.trim() ?? "").replace(/^(?:\/Date\()?(1\d{9})000(?:\)\/)?$/, "$1");
  // Phone and account numbers look like Unix seconds.
  if (/^\d{9,}$/.test(text) && !/^1\d{7}00$/.test(text)) return Number.NaN;

  const order = row.notation?.dates.get(column);
  const date = listMoments(text, order)[0] ?? listMoments(completeDate(text, today), order)[0];
  return date === undefined ? Number.NaN : Date.parse(date.slice(0, 10)) / 1_000;
}

/** Takes a date out of a remark or timestamp, and supplies a missing century or day. */
function completeDate(text: string, today: number): string {
  const pivot = (new Date(today * 1_000).getUTCFullYear() % 100) + 10;
  const [date = text] = /(?<=^|[\s(:])\d{1,4}([-./])(?:\d{1,2}|\p{L}{3})\1\d{1,4}(?![-./]?\d)/u.exec(text) ?? [];
  return date
    .replace(
      /(?<=^\d{1,2}[-./ ](?:\d{1,2}|\p{L}{3,})[-./ ])\d\d$/u,
      (year) => `${Number(year) > pivot ? 19 : 20}${year}`,
    )
    .replace(/^(\d{4})[年년] ?(\d\d?)[月월] ?(\d\d?)[日일]$/, "$3.$2.$1")
    .replace(/^(\d\d)(\d\d)(20\d\d)$/, "$1/$2/$3")
    .replace(/^(20\d\d)(0[1-9]|1[0-2])$/, "$1-$2")
    .replace(/^(\d{4})[-/](\d\d)$/, "$1-$2-01")
    .replace(/^(\d\d?)[./](\d{4})$/, "1.$1.$2")
    .replace(/^(\p{L}{3,})\.?[- ](\d{4})$/u, "1 $1 $2");
}
