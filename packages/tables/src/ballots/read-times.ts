import { type DateOrder, dateReadings, hasDots } from "../internal/cells/dates.ts";

/** In milliseconds. Undefined for a cell that isn't a time. */
export type Times = readonly (number | undefined)[];

const DAY_AND_TIME = /^(.+?)(?:T|,? )(\d{1,2}[:.]\d{2}(?:[:.]\d{2})?)([.,]\d+)? ?([ap]\.?m\.?)? ?(.*)$/i;
const SHORT_YEAR = /(?<=^\d{1,2}[./]\d{1,2}[./])\d\d(?!\d)/;
const ZONE = /^(?:Z|[A-Z]{2,5})?(?:([+-])(\d{1,2}):?(\d{2})?)?$/;

/**
 * Reads a column of dates with times, or of numbers such as Unix seconds. A zone's name, such as `EST`, is ignored.
 *
 * @returns One reading, or two if nothing shows whether the day or the month comes first.
 */
export function readTimes(cells: readonly string[], stated: DateOrder | undefined): readonly Times[] {
  const readAs = (order: DateOrder): Times => cells.map((cell) => readTime(cell, order));
  if (stated !== undefined) return [readAs(stated)];

  const [dmy, mdy] = [readAs("dmy"), readAs("mdy")];
  const fitsOnly = (these: Times, those: Times): boolean =>
    these.some((time, at) => time !== undefined && those[at] === undefined);
  const [isDmy, isMdy] = [fitsOnly(dmy, mdy), fitsOnly(mdy, dmy)];
  if (isDmy !== isMdy) return [isDmy ? dmy : mdy];

  return !isMdy && cells.some(hasDots) ? [dmy] : [dmy, mdy];
}

function readTime(cell: string, order: DateOrder): number | undefined {
  if (cell.length > 60) return undefined;
  if (/^\d+(?:\.\d+)?$/.test(cell)) return Number(cell) * 1_000;

  const text = cell.replace(/\s+/g, " ").replace(SHORT_YEAR, "20$&");
  const [, day = text, clock = "0:00", fraction = "", half = "", zone = ""] = DAY_AND_TIME.exec(text) ?? [];
  const [found, sign = "+", hours = "0", minutes = "0"] = ZONE.exec(zone) ?? [];
  const local = dateReadings(`${day} ${clock} ${half}`)[order];
  if (found === undefined || local === undefined) return undefined;

  const offsetMs = Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  return Date.parse(`${local}Z`) + Number(`0${fraction.replace(",", ".")}`) * 1_000 - offsetMs;
}
