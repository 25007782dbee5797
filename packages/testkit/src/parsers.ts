import assert from "node:assert/strict";
import { isQuorateError } from "@quorate/core";
import { type Random, seededRandom } from "./random.ts";

/** A parser of JSON and what it is held to. */
export type ParserParameters<T> = {
  /** JSON values that it reads, one of each form at least. */
  readonly samples: readonly unknown[];
  readonly parse: (json: unknown) => T;
  /** JSON value of what was read; itself by default, with bigints as decimals. */
  readonly write?: (value: T) => unknown;
  /** Codes by which it refuses. */
  readonly codes: readonly string[];
  /** 32-bit integer. */
  readonly seed: number;
  /** Damaged samples that are tried, 500 by default. */
  readonly runs?: number;
};

/**
 * Asserts that a parser reads back what was written, and that it refuses what it can't read by a code of its own. A
 * damaged sample that it reads has to be written and read alike.
 *
 * @param parameters Parser and samples.
 */
export function assertParser<T>(parameters: ParserParameters<T>): void {
  const { samples, parse, write = (value) => value, codes, seed, runs } = parameters;
  const readBack = (value: T): void => assert.deepEqual(parse(JSON.parse(toText(write(value)))), value);
  for (const sample of samples) readBack(parse(JSON.parse(toText(sample))));
  for (const json of damagedJson(samples, seed, runs)) {
    try {
      readBack(parse(json));
    } catch (error) {
      if (isQuorateError(error) && codes.includes(error.code)) continue;
      throw new Error(`seed ${seed}: ${toText(json).slice(0, 2_000)}`, { cause: error });
    }
  }
}

/**
 * Samples that were damaged in up to three places, by what strangers send: other types, numbers at the edge of theirs,
 * names that objects have already, long texts, nesting.
 *
 * @param samples JSON values.
 * @param seed 32-bit integer.
 * @param runs How many.
 */
export function* damagedJson(samples: readonly unknown[], seed: number, runs = 500): Generator<unknown, void> {
  const random = seededRandom(seed);
  for (let run = 0; run < runs; run++) {
    let json: unknown = JSON.parse(toText(random.pick(samples)));
    for (let damages = random.integer(1, 3); damages > 0; damages--) json = damage(json, random);
    yield json;
  }
}

function toText(value: unknown): string {
  return JSON.stringify(value, (_, member: unknown) => (typeof member === "bigint" ? member.toString() : member));
}

const NAMES = ["__proto__", "constructor", "toString", "0", "", "version", "x"];
const VALUES: readonly unknown[] = [
  null,
  true,
  0,
  1,
  -1,
  1.5,
  255,
  256,
  2 ** 32,
  2 ** 40,
  2 ** 53,
  1e300,
  "",
  " ",
  "0",
  "01",
  "-1",
  "5",
  "1e3",
  "0x",
  "0X12",
  "é",
  "\ud800",
  "\u202e",
  "9".repeat(79),
  "x".repeat(100_000),
  [],
  {},
  [null],
  [[]],
  { x: {} },
  JSON.parse("[".repeat(1_000) + "]".repeat(1_000)),
];

/** Changes one member, of any level. */
function damage(json: unknown, random: Random): unknown {
  const root = { json };
  const places: (readonly [holder: object, name: string])[] = [[root, "json"]];
  for (const [holder, name] of places) {
    const value: unknown = Reflect.get(holder, name);
    if (typeof value === "object" && value !== null)
      places.push(...Object.keys(value).map((key) => [value, key] as const));
  }
  const [holder, name] = random.pick(places);
  const value: unknown = Reflect.get(holder, name);
  const other = random.pick(places);
  const by = random.pick([
    random.pick(VALUES),
    random.pick(VALUES),
    Reflect.get(...other),
    [value, value],
    JSON.stringify(value),
  ]);
  const how = random.integer(0, 4);
  if (how === 0 && holder !== root) Reflect.deleteProperty(holder, name);
  else if (how === 1 && typeof value === "object" && value !== null) define(value, random.pick(NAMES), by);
  else define(holder, name, by);
  // An array has no names, nor gaps: as it would arrive.
  return JSON.parse(toText(root.json));
}

/** As `JSON.parse` does, for which `__proto__` is a name like others; by a copy, since a part may come into itself. */
function define(holder: object, name: string, value: unknown): void {
  const copy: unknown = JSON.parse(toText(value));
  Object.defineProperty(holder, name, { value: copy, enumerable: true, configurable: true, writable: true });
}
