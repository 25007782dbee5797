import assert from "node:assert/strict";
import { isQuorateError } from "@quorate/core";
import { type Random, seededRandom } from "./random.ts";

/** A JSON parser and its expected behavior. */
export type ParserParameters<T> = {
  /** Valid JSON values, at least one of each form. */
  readonly samples: readonly unknown[];
  readonly parse: (json: unknown) => T;
  /** Converts a parsed value back to JSON. Default: the value itself, with bigints as decimals. */
  readonly write?: (value: T) => unknown;
  /** The error codes that it may throw. */
  readonly codes: readonly string[];
  /** 32-bit integer. */
  readonly seed: number;
  /** How many mutated samples to try. Default: 500. */
  readonly runs?: number;
};

/**
 * Fuzzes a parser: samples must round-trip, and a mutated sample must either round-trip or be rejected with one of its
 * codes.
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
 * Yields samples with up to three hostile mutations: wrong types, boundary numbers, prototype keys, long strings and
 * deep nesting.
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

/** Mutates one property at any depth. */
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
  // Parsed arrays have no named keys or holes.
  return JSON.parse(toText(root.json));
}

/** Treats `__proto__` as an ordinary key, like `JSON.parse`. It copies the value, which may be inserted into itself. */
function define(holder: object, name: string, value: unknown): void {
  const copy: unknown = JSON.parse(toText(value));
  Object.defineProperty(holder, name, { value: copy, enumerable: true, configurable: true, writable: true });
}
