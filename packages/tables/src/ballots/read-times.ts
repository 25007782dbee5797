import { type DateOrder, dateReadings, hasDots } from "../internal/cells/dates.ts";

/** `zone` is "UTC" if the offset is known, and otherwise the zone's name, if any. */
type Time = { readonly ms: number; readonly zone: string };
/** Undefined for a cell that isn't a time. */
type Times = readonly (Time | undefined)[];

/** The most by which two zones differ. */
const MAX_ZONE_GAP_MS = 26 * 3_600_000;
const DAY_AND_TIME = /^(.+?)(?:T|,? )(\d{1,2}[:.]\d{2}(?:[:.]\d{2})?)([.,]\d+)? ?([ap]\.? ?m\.?)? ?(.*)$/i;
const SHORT_YEAR = /(?<=^\d{1,2}[./]\d{1,2}[./])\d\d(?!\d)/;
const ZONE = /^(Z|[A-Z]{2,5})?(?:([+-])(\d{1,2}):?(\d{2})?)?$/;

/**
 * Tells which of one voter's times could be the latest.
 *
 * @param cells Dates with times, or numbers such as Unix seconds.
 */
export function findLatest(cells: readonly string[], stated: DateOrder | undefined): readonly boolean[] {
  const readings = readTimes(cells, stated).map(markLatest);
  return cells.map((_, at) => readings.some((marks) => marks[at]));
}

/** Whether a cell is a time in either order of dates. */
export function isReadableTime(cell: string): boolean {
  return (readTime(cell, "dmy") ?? readTime(cell, "mdy")) !== undefined;
}

/** An unreadable time could be the latest. So could a close one in another zone, since a name such as CST has several meanings. */
function markLatest(times: Times): readonly boolean[] {
  const lastByZone = new Map<string, number>();
  for (const { ms, zone } of times.filter((time) => time !== undefined))
    lastByZone.set(zone, Math.max(ms, lastByZone.get(zone) ?? ms));

  const last = [...lastByZone.values()].reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
  return times.map(
    (time) => time === undefined || (time.ms === lastByZone.get(time.zone) && last - time.ms <= MAX_ZONE_GAP_MS),
  );
}

/** Returns one reading, or two if nothing shows whether the day or the month comes first. */
function readTimes(cells: readonly string[], stated: DateOrder | undefined): readonly Times[] {
  const readAs = (order: DateOrder): Times => cells.map((cell) => readTime(cell, order));
  if (stated !== undefined) return [readAs(stated)];

  const [dmy, mdy] = [readAs("dmy"), readAs("mdy")];
  const fitsOnly = (these: Times, those: Times): boolean =>
    these.some((time, at) => time !== undefined && those[at] === undefined);
  const [isDmy, isMdy] = [fitsOnly(dmy, mdy), fitsOnly(mdy, dmy)];
  if (isDmy !== isMdy) return [isDmy ? dmy : mdy];

  return !isMdy && cells.some(hasDots) ? [dmy] : [dmy, mdy];
}

function readTime(cell: string, order: DateOrder): Time | undefined {
  if (cell.length > 60) return undefined;
  if (/^\d+(?:\.\d+)?$/.test(cell)) return { ms: Number(cell) * 1_000, zone: "UTC" };

  const text = cell.replace(/\s+/g, " ").replace(SHORT_YEAR, "20$&");
  const [, day = text, clock = "0:00", fraction = "", half = "", zone = ""] = DAY_AND_TIME.exec(text) ?? [];
  const [found, name = "", sign, hours = "0", minutes = "0"] = ZONE.exec(zone) ?? [];
  const local = dateReadings(`${day} ${clock} ${half.replace(" ", "")}`)[order];
  if (found === undefined || local === undefined) return undefined;

  const offsetMs = Number(`${sign ?? ""}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  const ms = Date.parse(`${local}Z`) + Number(`0${fraction.replace(",", ".")}`) * 1_000 - offsetMs;
  const isKnown = sign !== undefined || /^(?:Z|GMT)$/.test(name);
  return Number.isNaN(ms) ? undefined : { ms, zone: isKnown ? "UTC" : name };
}
