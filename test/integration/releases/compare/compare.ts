import { RELEASE_VERSIONS, type Release } from "../../../../scripts/lib/releases.ts";
import { type Call, getCallKey } from "./call.ts";
import { collectCalls } from "./collect.ts";
import { CORRECTIONS, type Correction } from "./corrections.ts";
import { loadVersion, type Outcome, UNFINISHED, type Version } from "./observe.ts";
import { getReleasedOutcomes, type ReleasedOutcomes } from "./recorded.ts";
import { listVariations } from "./variations.ts";

/** How a version differs from a release on one call. */
export type Difference = {
  readonly call: Call;
  readonly release: Release;
  readonly what: string;
  /** Without one, the difference is a fault. */
  readonly correction?: Correction | undefined;
};

/** Picks the variations. The outcomes of the default are recorded. */
export const SEED: number = Number(process.env.SEED ?? 1);

/** Lists the distinct calls, by their keys. */
export function listCalls(): ReadonlyMap<string, Call> {
  return new Map([...collectCalls(), ...listVariations(SEED)].map((call) => [getCallKey(call.source), call]));
}

/** Gives calls to the version in a folder, and compares each result, rules hash and run with every release's. */
export async function compareCalls(folder: string, calls: ReadonlyMap<string, Call>): Promise<Difference[]> {
  const version = await loadVersion(folder);
  const differences: Difference[] = [];
  for (const [key, released] of await getReleasedOutcomes(calls))
    differences.push(...(await compareCall(version, calls.get(key) as Call, released)));
  return differences;
}

async function compareCall(version: Version, call: Call, released: ReleasedOutcomes): Promise<Difference[]> {
  const isEndless = Object.values(released).every(({ result }) => result === UNFINISHED);
  const now = await version.observe(call.source, { isEndless });
  const correction = CORRECTIONS.find(({ covers }) => covers(call, released));
  const isStillWrong = correction?.result?.test(now.result) === false;
  const differences: Difference[] = [];

  for (const release of RELEASE_VERSIONS) {
    const then = released[release];
    const isCorrected = !isStillWrong && correction?.wrongIn.includes(release);
    const what = isStillWrong ? `${JSON.stringify(now.result)} isn't the corrected result` : describeChange(then, now);
    if (what !== undefined) differences.push({ call, release, what, correction: isCorrected ? correction : undefined });

    // No correction excuses paying twice.
    const isMoved = then.run !== undefined && then.run.join() !== now.run?.join();
    if (isMoved && !(await version.findsRun(call.source, then.run)))
      differences.push({ call, release, what: "its run isn't found" });
  }
  return differences;
}

function describeChange(then: Outcome, now: Outcome): string | undefined {
  if (then.result !== now.result) return `${JSON.stringify(then.result)} became ${JSON.stringify(now.result)}`;
  return then.rules === now.rules ? undefined : "the rules hash changed";
}

/** One line, with the start of each file. */
export function formatDifference({ call: { origin, source }, release, what }: Difference): string {
  const files = Object.entries(source.files ?? {}).map(([name, data]) => [name, String(data).slice(0, 160)]);
  return `since ${release}, ${what}: ${source.program} ${JSON.stringify(Object.fromEntries(files))} (${origin})`;
}
