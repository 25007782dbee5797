// Lists every difference from the releases, or records their outcomes.
import { readOptions } from "../../../../scripts/lib/check.ts";
import { RELEASE_VERSIONS } from "../../../../scripts/lib/releases.ts";
import { compareCalls, type Difference, formatDifference, listCalls } from "./compare.ts";
import { getReleasedOutcomes, writeRecorded } from "./recorded.ts";
import { startPaidRuns } from "./runs.ts";
import { compareVerdicts } from "./verdicts.ts";

const USAGE = `usage: node test/integration/releases/compare/main.ts [options]

  --write          runs the releases on the calls that aren't recorded, and saves their outcomes
  --verdicts       compares only the verdicts on certificates
  --as <version>   compares this release instead of the checkout: ${RELEASE_VERSIONS.join(", ")}`;

const options = readOptions(USAGE, {
  write: { type: "boolean" },
  verdicts: { type: "boolean" },
  as: { type: "string" },
});
const release = RELEASE_VERSIONS.find((version) => version === options.as);
if (release !== options.as) throw new Error(`There is no release ${options.as}.\n${USAGE}`);

const version = release ?? "checkout";

function report(differences: readonly Difference[]): void {
  for (const difference of differences) {
    console.log(`[${difference.correction?.row ?? "FAULT"}] ${formatDifference(difference)}`);
    if (difference.correction === undefined) process.exitCode = 1;
  }
}

if (options.write) {
  writeRecorded(await getReleasedOutcomes(listCalls()));
} else {
  report(await compareVerdicts(version));

  if (!options.verdicts) {
    const paid = await startPaidRuns();
    report(await compareCalls(version, listCalls(), paid).finally(paid.stop));
  }
}
