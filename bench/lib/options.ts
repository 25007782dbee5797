// `--smoke`, which every benchmark takes, so that the tests notice when one breaks.
import assert from "node:assert/strict";
import { readOptions } from "../../scripts/lib/check.ts";

const SMOKE_USAGE = "With --smoke, it runs at its smallest size and checks only results, not time or memory.";

/** Known before the options are parsed, since it decides their defaults. */
export const isSmoke: boolean = process.argv.includes("--smoke");

/** Parses a benchmark's own options, and accepts `--smoke` beside them. */
export const readBenchOptions: typeof readOptions = (usage, options) =>
  readOptions<typeof options>(`${usage}\n\n${SMOKE_USAGE}`, { ...options, smoke: { type: "boolean" } });

/** Chooses between a measurement's size and that of a smoke run. */
export function pickSize<T>(full: T, smoke: T): T {
  return isSmoke ? smoke : full;
}

/** Returns all cases, or in a smoke run the named ones. It fails if one was renamed, rather than running less. */
export function pickCases<T extends { readonly name: string }>(
  all: readonly T[],
  smoke: readonly string[],
): readonly T[] {
  if (!isSmoke) return all;
  return smoke.map((wanted) => all.find(({ name }) => name === wanted) ?? assert.fail(`There is no case "${wanted}".`));
}
