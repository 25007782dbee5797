import { type Options, refuse, requireEnglish, whole } from "./locale.ts";

const MONTHS = "January February March April May June July August September October November December".split(" ");
const DAYS = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

const DATE = ["weekday", "year", "month", "day"] as const;
const TIME = ["hour", "minute", "second", "fractionalSecondDigits"] as const;
type Part = (typeof DATE)[number] | (typeof TIME)[number] | "timeZoneName";

const NUMBERS = ["numeric", "2-digit"];
const WORDS = ["long", "short", "narrow"];
const KNOWN: Readonly<Record<string, readonly unknown[]>> = {
  weekday: WORDS,
  year: NUMBERS,
  month: [...NUMBERS, ...WORDS],
  day: NUMBERS,
  hour: NUMBERS,
  minute: NUMBERS,
  second: NUMBERS,
  timeZoneName: ["short"],
  calendar: ["gregory"],
  numberingSystem: ["latn"],
  hourCycle: ["h12", "h23"],
  era: [],
  dayPeriod: [],
  timeZone: ["UTC", "GMT", "Etc/UTC", "Etc/GMT"],
};
const DATE_STYLES: Readonly<Record<string, Options>> = {
  full: { weekday: "long", year: "numeric", month: "long", day: "numeric" },
  long: { year: "numeric", month: "long", day: "numeric" },
  medium: { year: "numeric", month: "short", day: "numeric" },
  short: { year: "2-digit", month: "numeric", day: "numeric" },
};
const CLOCK = { hour: "numeric", minute: "2-digit", second: "2-digit" };
const TIME_STYLES: Readonly<Record<string, Options>> = {
  long: { ...CLOCK, timeZoneName: "short" },
  medium: CLOCK,
  short: { hour: "numeric", minute: "2-digit" },
};

/** What is written unless a program says otherwise: by `format`, `toLocaleDateString`, `toLocaleTimeString`, `toLocaleString`. */
export type Defaults = "any" | "date" | "time" | "all";

/** Dates and times in American English and UTC, as `Intl.DateTimeFormat` writes them. */
export class DateTimeFormat {
  readonly #parts: Readonly<Partial<Record<Part, string>>>;
  readonly #is24: boolean;
  readonly #joint: string;

  constructor(locales?: unknown, options: Options = {}, defaults: Defaults = "any") {
    requireEnglish(locales);
    for (const [name, values] of Object.entries(KNOWN)) {
      const given = options[name];
      if (given !== undefined && !values.includes(given)) refuse(name, given);
    }
    whole(options, "fractionalSecondDigits", 1, 3);
    const { dateStyle, timeStyle, hour12, hourCycle } = options;
    const parts: Record<string, unknown> = {
      ...pick(DATE_STYLES, "dateStyle", dateStyle),
      ...pick(TIME_STYLES, "timeStyle", timeStyle),
    };
    for (const name of [...DATE, ...TIME, "timeZoneName"]) {
      if (options[name] === undefined) continue;
      if (dateStyle !== undefined || timeStyle !== undefined) {
        throw new TypeError(
          `Can't set option ${name} when ${dateStyle === undefined ? "timeStyle" : "dateStyle"} is used`,
        );
      }
      parts[name] = String(options[name]);
    }
    const has = (names: readonly string[]): boolean => names.some((name) => parts[name] !== undefined);
    if ((defaults === "date" && timeStyle !== undefined) || (defaults === "time" && dateStyle !== undefined)) {
      throw new TypeError(`Invalid option : ${defaults === "date" ? "timeStyle" : "dateStyle"}`);
    }
    if (dateStyle === undefined && timeStyle === undefined) {
      const asked = defaults === "date" ? DATE : defaults === "time" ? TIME : [...DATE, ...TIME];
      if (!has(asked)) {
        if (defaults !== "time") Object.assign(parts, { year: "numeric", month: "numeric", day: "numeric" });
        if (defaults === "time" || defaults === "all") Object.assign(parts, CLOCK);
      }
    }
    this.#parts = parts as Partial<Record<Part, string>>;
    this.#is24 = hour12 === undefined ? hourCycle === "h23" : !hour12;
    const isPlain = parts.fractionalSecondDigits === undefined && parts.timeZoneName === undefined;
    const isClock = parts.hour !== undefined && (parts.minute !== undefined || !this.#is24);
    const isShort = parts.weekday !== undefined && parts.day === undefined && isClock && isPlain;
    this.#joint = parts.month === "long" ? " at " : isShort ? " " : ", ";
    // Orders that nobody writes would be guesses.
    const { weekday, year, month, day } = this.#parts;
    if (month === undefined && year !== undefined && (day !== undefined || weekday !== undefined))
      refuse("year", "without a month");
    if (weekday !== undefined && month !== undefined && day === undefined) refuse("weekday", "without a day");
  }

  get format(): (date?: unknown) => string {
    return (date) => {
      const time = date === undefined ? Date.now() : Number(date);
      if (!Number.isFinite(time)) throw new RangeError("Invalid time value");
      return this.#write(new Date(time));
    };
  }

  resolvedOptions(): Options {
    const { hour, ...parts } = this.#parts;
    const clock = hour === undefined ? {} : { hour, hourCycle: this.#is24 ? "h23" : "h12", hour12: !this.#is24 };
    return { locale: "en-US", calendar: "gregory", numberingSystem: "latn", timeZone: "UTC", ...parts, ...clock };
  }

  #write(date: Date): string {
    const [day, time] = [this.#date(date), this.#time(date)];
    const both = day === "" || time === "" ? day + time : `${day}${this.#joint}${time}`;
    return this.#parts.timeZoneName === undefined ? both : `${both}${time === "" ? this.#joint : " "}UTC`;
  }

  #date(date: Date): string {
    const { weekday, year, month, day } = this.#parts;
    const [name, number] = [MONTHS[date.getUTCMonth()] as string, date.getUTCMonth() + 1];
    const named = weekday && inWords(DAYS[date.getUTCDay()] as string, weekday);
    const full = date.getUTCFullYear();
    const years = year && (year === "numeric" ? String(full) : two(full % 100));
    const days = day && (day === "numeric" ? String(date.getUTCDate()) : two(date.getUTCDate()));
    if (month === undefined && named !== undefined && days !== undefined) return `${days} ${named}`;
    const isNumber = month === undefined || NUMBERS.includes(month);
    const months = month && (isNumber ? (month === "numeric" ? String(number) : two(number)) : inWords(name, month));
    const rest = isNumber
      ? [months, days, years].filter((part) => part !== undefined).join("/")
      : [[months, days].filter((part) => part !== undefined).join(" "), years]
          .filter((part) => part !== undefined)
          .join(days === undefined ? " " : ", ");
    return [named, rest].filter((part) => part !== undefined && part !== "").join(", ");
  }

  #time(date: Date): string {
    const { hour, minute, second, fractionalSecondDigits: places } = this.#parts;
    const hours = date.getUTCHours();
    const shown = this.#is24 ? two(hours) : hour === "2-digit" ? two(hours % 12 || 12) : String(hours % 12 || 12);
    // Alone, they aren't filled up.
    const filled = (value: number, isFirst: boolean): string => (isFirst ? String(value) : two(value));
    const isAlone = hour === undefined && (minute === undefined || second === undefined);
    const fraction =
      places === undefined ? "" : `.${String(date.getUTCMilliseconds()).padStart(3, "0").slice(0, Number(places))}`;
    const clock = [
      hour && shown,
      minute && filled(date.getUTCMinutes(), isAlone),
      second && filled(date.getUTCSeconds(), isAlone) + fraction,
    ].filter((part) => part !== undefined);
    return clock.join(":") + (hour === undefined || this.#is24 ? "" : hours < 12 ? " AM" : " PM");
  }
}

function pick(styles: Readonly<Record<string, Options>>, name: string, style: unknown): Options {
  if (style === undefined) return {};
  return styles[String(style)] ?? refuse(name, style);
}

function two(value: number): string {
  return String(value).padStart(2, "0");
}

function inWords(name: string, style: string): string {
  return style === "long" ? name : name.slice(0, style === "short" ? 3 : 1);
}
