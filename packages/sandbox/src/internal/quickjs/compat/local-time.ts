import { define } from "../platform/bridge.ts";
import type { Zone } from "./zone.ts";

type Method = (this: Date, ...values: readonly unknown[]) => number;

const FIELDS = ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds", "Milliseconds"];

/** ISO dates without a time are UTC. */
const ISO_DATE = /^([+-]\d\d)?\d{4}(-\d\d){0,2}$/;
const NAMED_ZONE = /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T|[CEW]ES?T)(?![a-z])/i;
const NUMERIC_ZONE = /\d:\d\d(:\d\d([.,]\d+)?)?\s*([AP]M\s*)?[+-]\d/i;

/**
 * Makes the local time of `Date` follow a zone. The interpreter's own local time stays UTC, because it misplaces the
 * hours around a change of offset.
 */
export function installLocalTime(getZone: () => Zone): void {
  const { prototype } = Date;
  const { getTime, setTime } = prototype;
  const UtcDate = Date;
  const methods = prototype as unknown as Readonly<Record<string, Method>>;

  const toLocal = (date: Date): Date => {
    const time = getTime.call(date);
    return new UtcDate(time + getZone().getOffsetMs(time));
  };

  for (const field of [...FIELDS, "Day", "Year"]) {
    const get = methods[`get${field}`] as Method;
    define(prototype, `get${field}`, function (this: Date) {
      return get.call(toLocal(this));
    });
  }

  for (const field of [...FIELDS, "Year"]) {
    const set = methods[`set${field}`] as Method;
    define(prototype, `set${field}`, function (this: Date, ...values: readonly unknown[]) {
      return setTime.call(this, getZone().toUtc(set.apply(toLocal(this), [...values])));
    });
  }

  define(prototype, "getTimezoneOffset", function (this: Date) {
    return Math.trunc((getTime.call(this) - getTime.call(toLocal(this))) / 60_000) + 0;
  });

  for (const name of ["toString", "toDateString", "toTimeString"] as const) {
    const write = prototype[name];
    define(prototype, name, function (this: Date) {
      const time = getTime.call(this);
      return write.call(toLocal(this)).replace(/GMT.*/, () => describeZone(getZone(), time));
    });
  }

  replaceConstructor(getZone);
}

function replaceConstructor(getZone: () => Zone): void {
  const UtcDate = Date;
  const { parse: parseAsUtc, UTC } = Date;

  function parse(value: unknown): number {
    const text = String(value);
    const bare = text.replace(/\(.*\)/, "");
    const hasZone = ISO_DATE.test(bare) || NAMED_ZONE.test(bare) || NUMERIC_ZONE.test(bare);
    return hasZone ? parseAsUtc(text) : getZone().toUtc(parseAsUtc(text));
  }

  function toUtcArguments(values: unknown[]): readonly unknown[] {
    if (values.length > 1) return [getZone().toUtc(UTC(...(values as [number, number])))];
    return typeof values[0] === "string" || values[0] instanceof String ? [parse(values[0])] : values;
  }

  const LocalDate = new Proxy(UtcDate, {
    apply: () => new UtcDate().toString(),
    construct: (target, values, subclass) => Reflect.construct(target, toUtcArguments(values), subclass),
  });
  define(UtcDate, "parse", parse);
  define(UtcDate.prototype, "constructor", LocalDate);
  define(globalThis, "Date", LocalDate);
}

/** Writes `GMT-0500 (Eastern Standard Time)`. */
function describeZone(zone: Zone, time: number): string {
  return `${zone.getName(time, "longOffset").replace(":", "").slice(0, 8)} (${zone.getName(time, "long")})`;
}
