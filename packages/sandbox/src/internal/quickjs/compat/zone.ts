import { CompatOperation } from "../compat-operations.ts";
import type { Context } from "./context.ts";

const DAY_MS = 86_400_000;
/** The years that the rules cover, as in `scripts/record-time-zones.ts`. */
const START_MS = Date.UTC(1800, 0);
const END_YEAR = 2129;
const END_MS = Date.UTC(END_YEAR, 0);

/** A zone's offset and names during a period. A name is empty if it's only the offset. */
type Kind = { readonly offsetMs: number; readonly short: string; readonly long: string };

/** The supported values of the `timeZoneName` option. */
export type NameStyle = "short" | "long" | "shortOffset" | "longOffset";

/** A time zone. Times are Unix milliseconds, and a local time is the UTC time with the same clock reading. */
export class Zone {
  readonly name: string;
  readonly #starts: number[] = [];
  readonly #kinds: Kind[] = [];

  /** @param line `names;kinds;steps;sequence`, as `scripts/record-time-zones.ts` writes it. */
  constructor(line: string) {
    const [names = [], kindTexts = [], steps = [], [sequence = ""] = []] = line
      .split(";")
      .map((part) => part.split(","));
    this.name = names[0] as string;
    const kinds = kindTexts.map((text): Kind => {
      const [offset, short = "", long = ""] = text.split("/");
      return { offsetMs: Number(offset) * 1_000, short, long };
    });

    let start = START_MS;
    for (let at = 0; at < sequence.length; at += 2) {
      const step = steps[Number.parseInt(sequence.slice(at, at + 2), 36)] as string;
      this.#starts.push(start);
      this.#kinds.push(kinds[Number.parseInt(step.charAt(0), 36)] as Kind);
      start += Number.parseInt(step.slice(1), 36) * 1_000;
    }
  }

  getOffsetMs(time: number): number {
    return this.#getKind(time).offsetMs;
  }

  /** A repeated local time means the first, and a skipped one uses the offset before the change, as in ECMAScript. */
  toUtc(local: number): number {
    const [before, after] = [this.getOffsetMs(local - DAY_MS), this.getOffsetMs(local + DAY_MS)];
    const fits = (offsetMs: number): boolean => this.getOffsetMs(local - offsetMs) === offsetMs;
    return local - (before === after || fits(before) || !fits(after) ? before : after);
  }

  getName(time: number, style: NameStyle): string {
    const kind = this.#getKind(time);
    const name = style === "short" || style === "long" ? kind[style] : "";
    return name || formatOffset(kind.offsetMs, style.startsWith("long"));
  }

  #getKind(time: number): Kind {
    const covered = time >= END_MS ? moveToCoveredYear(time) : time;

    let [low, high] = [0, this.#starts.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#starts[middle] as number) <= covered) low = middle;
      else high = middle - 1;
    }
    return this.#kinds[low] as Kind;
  }
}

const zones = new Map<string, Zone>();

/** Finds a zone by its IANA name, or makes one for an offset such as `+05:30`. */
export function getZone({ ask }: Context, name: string): Zone {
  const known = zones.get(name);
  if (known !== undefined) return known;

  const line = describeOffsetZone(name) ?? (name.includes("\0") ? "" : (ask(CompatOperation.TimeZone, name) as string));
  if (line === "") throw new RangeError(`Invalid time zone specified: ${name}`);

  const zone = new Zone(line);
  zones.set(name, zone);
  return zone;
}

function describeOffsetZone(name: string): string | undefined {
  const [, sign, hours, minutes = "00"] = /^([+-])([01]\d|2[0-3])(?::?([0-5]\d))?$/.exec(name) ?? [];
  if (sign === undefined) return undefined;

  const seconds = Number(hours) * 3_600 + Number(minutes) * 60;
  return seconds === 0
    ? "+00:00;0/UTC/Coordinated Universal Time;00;00"
    : `${sign}${hours}:${minutes};${sign}${seconds};00;00`;
}

/** Returns the same day and time in a year with the same calendar, in which the final rules give the same dates. */
function moveToCoveredYear(time: number): number {
  const describe = (year: number): string =>
    [0, 2].map((month) => new Date(Date.UTC(year, month)).toUTCString().slice(0, 3)).join();
  const year = Number.parseInt(new Date(Math.min(time, 8.6e15)).toISOString(), 10);
  const calendar = describe(year);

  let similar = END_YEAR - 1;
  while (describe(similar) !== calendar) similar -= 1;
  return time - Date.UTC(year, 0) + Date.UTC(similar, 0);
}

/** Writes `GMT+5:30`, or `GMT+05:30` in the long form. */
function formatOffset(offsetMs: number, isLong: boolean): string {
  const [hours = "", minutes, seconds] = new Date(Math.abs(offsetMs)).toISOString().slice(11, 19).split(":");
  const parts = [isLong ? hours : Number(hours)];
  if (isLong || minutes !== "00" || seconds !== "00") parts.push(minutes as string);
  if (seconds !== "00") parts.push(seconds as string);
  return `GMT${offsetMs < 0 ? "-" : "+"}${parts.join(":")}`;
}
