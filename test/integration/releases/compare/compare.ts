import { extname } from "node:path";
import { LAST_RELEASE, RELEASE_VERSIONS, type Release } from "../../../../scripts/lib/releases.ts";
import { type Call, describeCall, getCallKey, isScript } from "./call.ts";
import { collectCalls } from "./collect.ts";
import { CORRECTIONS } from "./corrections.ts";
import { load, type Outcome, observe, UNSUPPORTED } from "./observe.ts";
import { getReleasedOutcomes, type ReleasedOutcomes } from "./recorded.ts";
import type { PaidRuns } from "./runs.ts";
import { listVariations } from "./variations.ts";
import type { Version } from "./version.ts";

/** How a version differs from a release on one call or check. */
export type Difference = {
  readonly release: Release;
  readonly what: string;
  readonly subject: string;
  /** Without one, the difference is a fault. */
  readonly correction?: { readonly row: string } | undefined;
};

type Observed = { readonly call: Call; readonly released: ReleasedOutcomes; readonly now: Outcome };

/** Picks the variations. The outcomes of the default are recorded. */
export const SEED: number = Number(process.env.SEED ?? 1);

/** Lists the distinct calls, by their keys. */
export function listCalls(): ReadonlyMap<string, Call> {
  return new Map([...collectCalls(), ...listVariations(SEED)].map((call) => [getCallKey(call.source), call]));
}

/** Gives calls to a version, and compares each result, rules hash and run with every release's. */
export async function compareCalls(
  version: Version,
  calls: ReadonlyMap<string, Call>,
  paid: PaidRuns,
): Promise<Difference[]> {
  const observed: Observed[] = [];
  for (const [key, released] of await getReleasedOutcomes(calls)) {
    const call = calls.get(key) as Call;
    observed.push({ call, released, now: await observe(version, call, released[LAST_RELEASE]) });
  }

  const differences = observed.flatMap(compareOutcomes);
  // A release can't read what a later one stores.
  const count = version === "checkout" ? undefined : RELEASE_VERSIONS.indexOf(version);
  for (const release of RELEASE_VERSIONS.slice(0, count))
    for (const call of await chooseRepeatedCalls(observed, release)) {
      const misses = await paid.listMisses(version, release, call.source);
      // No correction excuses paying twice.
      if (misses.length > 0)
        differences.push({ release, what: `its run isn't found by ${misses.join(", ")}`, subject: describeCall(call) });
    }
  return differences;
}

function compareOutcomes({ call, released, now }: Observed): Difference[] {
  const correction = CORRECTIONS.find(({ covers }) => covers(call, released));
  const isStillWrong = correction?.result?.test(now.result) === false;

  return RELEASE_VERSIONS.flatMap((release) => {
    const then = released[release];
    const what = isStillWrong ? `${JSON.stringify(now.result)} isn't the corrected result` : describeChange(then, now);
    if (what === undefined || then.result === UNSUPPORTED) return [];

    const isCorrected = !isStillWrong && correction?.wrongIn.includes(release);
    return { release, what, subject: describeCall(call), correction: isCorrected ? correction : undefined };
  });
}

function describeChange(then: Outcome, now: Outcome): string | undefined {
  if (then.result !== now.result) return `${JSON.stringify(then.result)} became ${JSON.stringify(now.result)}`;
  return then.rules === now.rules ? undefined : "the rules hash changed";
}

/** Picks one of each kind from the calls that a release could pay for. */
async function chooseRepeatedCalls(observed: readonly Observed[], release: Release): Promise<readonly Call[]> {
  const chosen = new Map<string, Call>();
  for (const each of observed) {
    const { call, released } = each;
    const kind = getRunKind(each, release);
    if (chosen.has(kind) || released[release].package === undefined) continue;

    // A draw is paid for with its seed. The upgrade scenario repeats those.
    const { isRehearsal } = await load(release, call.source);
    if (!isRehearsal) chosen.set(kind, call);
  }
  return [...chosen.values()];
}

/** Calls with unchanged packages are alike. The others differ by when and why their packages changed. */
function getRunKind({ call, released, now }: Observed, release: Release): string {
  const { program, table = {} } = call.source;
  const form = isScript(call) ? "script" : `table ${Object.keys(table)}`;
  if (released[release].package === now.package) return form;

  const packages = [...Object.values(released), now].map((outcome) => outcome.package);
  const history = packages.map((hash) => hash && packages.indexOf(hash));
  const cause = CORRECTIONS.findIndex(({ covers }) => covers(call, released));
  return [
    form,
    isScript(call) ? extname(program) : program,
    history,
    cause,
    released[release].result.startsWith("ok"),
  ].join();
}

export function formatDifference({ release, what, subject }: Difference): string {
  return `since ${release}, ${what}: ${subject}`;
}
