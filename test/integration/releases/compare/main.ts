// Lists every difference from the releases, or records their outcomes.
import { readOptions } from "../../../../scripts/lib/check.ts";
import { checkOutRelease, RELEASE_VERSIONS } from "../../../../scripts/lib/releases.ts";
import { root } from "../../../../scripts/lib/workspace.ts";
import { compareCalls, formatDifference, listCalls } from "./compare.ts";
import { getReleasedOutcomes, writeRecorded } from "./recorded.ts";

const USAGE = `usage: node test/integration/releases/compare/main.ts [options]

  --write          runs the releases on the calls that aren't recorded, and saves their outcomes
  --as <version>   compares this release instead of the checkout: ${RELEASE_VERSIONS.join(" or ")}`;

const options = readOptions(USAGE, { write: { type: "boolean" }, as: { type: "string" } });
const release = RELEASE_VERSIONS.find((version) => version === options.as);
if (release !== options.as) throw new Error(`There is no release ${options.as}.\n${USAGE}`);

const calls = listCalls();
console.log(`${calls.size} calls`);

if (options.write) {
  writeRecorded(await getReleasedOutcomes(calls));
} else {
  for (const difference of await compareCalls(release === undefined ? root : checkOutRelease(release), calls)) {
    console.log(`[${difference.correction?.row ?? "FAULT"}] ${formatDifference(difference)}`);
    if (difference.correction === undefined) process.exitCode = 1;
  }
}
