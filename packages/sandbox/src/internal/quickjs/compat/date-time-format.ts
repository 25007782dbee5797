import type { Defaults, DateTimeFormat as PlatformFormat } from "../platform/dates.ts";
import type { Options } from "../platform/locale.ts";
import type { Context } from "./context.ts";
import { requireSupported } from "./options.ts";
import type { NameStyle, Zone } from "./zone.ts";

type Part = { readonly type: string; readonly value: string };
type UtcFormat = PlatformFormat & { formatToParts(date: number): readonly Part[] };

/** The platform's `Intl.DateTimeFormat`, which knows only UTC. */
export type UtcFormatClass = new (locales: unknown, options: Options, defaults?: Defaults) => UtcFormat;

/** The class that `createDateTimeFormat` builds. */
export type ZonedFormatClass = new (
  locales?: unknown,
  options?: Options,
  defaults?: Defaults,
) => { readonly format: (date?: unknown) => string };

const ERAS: Readonly<Record<string, readonly [before: string, after: string]>> = {
  long: ["Before Christ", "Anno Domini"],
  short: ["BC", "AD"],
  narrow: ["B", "A"],
};
const NAME_STYLES = ["short", "long", "shortOffset", "longOffset"];
const ZONE_NAME_BY_TIME_STYLE: Readonly<Record<string, NameStyle>> = { full: "long", long: "short" };

/** The Gregorian calendar repeats after 400 years. */
const CYCLE_MS = 146_097 * 86_400_000;
const YEAR_1_MS = -62_135_596_800_000;

/** Builds `Intl.DateTimeFormat` with time zones and eras. It formats the local time as UTC, and then names the zone. */
export function createDateTimeFormat(context: Context, Utc: UtcFormatClass): ZonedFormatClass {
  return class DateTimeFormat {
    readonly #utc: UtcFormat;
    readonly #zone: Zone;
    readonly #nameStyle: NameStyle | undefined;
    readonly #era: string | undefined;

    constructor(locales?: unknown, options: Options = {}, defaults?: Defaults) {
      requireSupported("Intl.DateTimeFormat", options, {
        era: Object.keys(ERAS),
        timeZoneName: NAME_STYLES,
        formatMatcher: ["best fit"],
      });
      const { timeZone, timeZoneName, timeStyle, era } = options;

      // Options can be inherited.
      const utcOptions: Options = Object.create(options, {
        timeZone: { value: "UTC" },
        era: { value: undefined },
        timeZoneName: { value: timeZoneName && "short" },
        timeStyle: { value: timeStyle === "full" ? "long" : timeStyle },
      });
      this.#utc = new Utc(locales, utcOptions, defaults);
      this.#zone = context
        .load<typeof import("./zone.ts")>("zone")
        .getZone(context, timeZone === undefined ? context.getLocalZone() : `${timeZone}`);
      this.#nameStyle = (timeZoneName as NameStyle | undefined) ?? ZONE_NAME_BY_TIME_STYLE[String(timeStyle)];
      this.#era = era as string | undefined;

      const hasYear = options.dateStyle === undefined && this.#utc.resolvedOptions().year !== undefined;
      if (era !== undefined && !hasYear) throw new RangeError("The option era needs a year in the sandbox.");
    }

    get format(): (date?: unknown) => string {
      return (date) => {
        const time = toTime(date);
        const local = time + this.#zone.getOffsetMs(time);
        if (this.#era !== undefined || local < YEAR_1_MS)
          return this.formatToParts(time)
            .map(({ value }) => value)
            .join("");

        const style = this.#nameStyle;
        const text = this.#utc.format(local);
        return style === undefined ? text : text.replace("UTC", this.#zone.getName(time, style));
      };
    }

    formatToParts(date?: unknown): readonly Part[] {
      const time = toTime(date);
      const local = time + this.#zone.getOffsetMs(time);
      // The platform can't write years before 1, so it gets a later year with the same calendar.
      const cycles = Math.max(0, Math.ceil((YEAR_1_MS - local) / CYCLE_MS));

      return this.#utc.formatToParts(local + cycles * CYCLE_MS).flatMap((part) => {
        if (part.type === "year") return this.#getYearParts(part, local);
        if (part.type !== "timeZoneName") return part;
        return { type: part.type, value: this.#zone.getName(time, this.#nameStyle as NameStyle) };
      });
    }

    resolvedOptions(): Options {
      return {
        ...this.#utc.resolvedOptions(),
        timeZone: this.#zone.name,
        ...(this.#era && { era: this.#era }),
        ...(this.#nameStyle && { timeZoneName: this.#nameStyle }),
      };
    }

    #getYearParts(part: Part, local: number): readonly Part[] {
      const isBefore = local < YEAR_1_MS;
      let { value } = part;
      if (isBefore) {
        value = String(1 - new Date(local).getUTCFullYear());
        if (this.#utc.resolvedOptions().year === "2-digit") value = value.padStart(2, "0").slice(-2);
      }

      const year = { type: "year", value };
      const era = ERAS[String(this.#era)]?.[isBefore ? 0 : 1];
      return era === undefined ? [year] : [year, { type: "literal", value: " " }, { type: "era", value: era }];
    }
  };
}

function toTime(date: unknown): number {
  const time = new Date(date === undefined ? Date.now() : Number(date)).getTime();
  if (Number.isNaN(time)) throw new RangeError("Invalid time value");
  return time;
}
