// What the releases make of each call. They never change, so a file saves running them again.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { RELEASE_VERSIONS, type Release } from "../../../../scripts/lib/releases.ts";
import { root } from "../../../../scripts/lib/workspace.ts";
import type { Call } from "./call.ts";
import { type Outcome, observe } from "./observe.ts";

/** One call's outcome with each release. */
export type ReleasedOutcomes = Readonly<Record<Release, Outcome>>;

type Row = readonly [result: string, rules?: string, pkg?: string];

/** Each line has a call's key, and a row for each release. `null` repeats the row before it. */
const FILE = join(root, "test/vectors/released-outcomes.jsonl");

/** Returns the outcomes by call key. Whatever the file lacks, the release itself is asked. */
export async function getReleasedOutcomes(calls: ReadonlyMap<string, Call>): Promise<Map<string, ReleasedOutcomes>> {
  const recorded = readRecorded();

  const all = new Map<string, ReleasedOutcomes>();
  for (const [key, call] of calls) {
    const outcomes = {} as Record<Release, Outcome>;
    for (const [index, release] of RELEASE_VERSIONS.entries()) {
      const earlier = Object.values(outcomes).at(-1);
      outcomes[release] = recorded.get(key)?.[index] ?? (await observe(release, call, earlier));
    }
    all.set(key, outcomes);
  }
  return all;
}

/** Replaces the file. */
export function writeRecorded(all: ReadonlyMap<string, ReleasedOutcomes>): void {
  const lines = [...all].map(([key, outcomes]) => {
    const rows = RELEASE_VERSIONS.map((release) => JSON.stringify(toRow(outcomes[release])));
    return `["${key}",${rows.map((row, index) => (row === rows[index - 1] ? "null" : row)).join()}]\n`;
  });
  writeFileSync(FILE, lines.sort().join(""));
}

function readRecorded(): ReadonlyMap<string, readonly Outcome[]> {
  const lines = existsSync(FILE) ? readFileSync(FILE, "utf8").trim().split("\n") : [];
  return new Map(
    lines.map((line) => {
      const [key, ...rows]: [string, ...(Row | null)[]] = JSON.parse(line);
      return [key, rows.map((_, index) => toOutcome(rows.slice(0, index + 1).findLast(Boolean) as Row))];
    }),
  );
}

function toRow({ result, rules, package: pkg }: Outcome): Row {
  return rules === undefined || pkg === undefined ? [result] : [result, rules, pkg];
}

function toOutcome([result, rules, pkg]: Row): Outcome {
  return { result, rules, package: pkg };
}
