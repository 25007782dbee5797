// `npm run verify:guards`: mutation testing of the TypeScript that guards money, secrets and verdicts.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readOptions, reportFindings } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";
import { MODULES } from "./mutants/modules.ts";
import { assessReport } from "./mutants/report.ts";
import { runStryker } from "./mutants/stryker.ts";

const names = Object.keys(MODULES).join(", ");
const USAGE = `usage: npm run verify:guards -- [module...] [options]

Changes each condition with StrykerJS, and runs the unit tests that reach it. Fails if no test notices a change, unless
test/mutants/<module>.json says why it's equivalent. Prints one line of JSON for each module.

  module        ${names}. Default: all, one at a time
  --survivors   skip the mutants that the last run detected
  --help        print this`;

const { positionals, survivors = false } = readOptions(USAGE, { survivors: { type: "boolean" } });
const unknown = positionals.find((name) => !Object.hasOwn(MODULES, name));
if (unknown !== undefined) {
  console.error(`There is no module "${unknown}". Choose from ${names}.`);
  process.exit(64);
}

for (const [name, module] of Object.entries(MODULES)) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;

  const report = runStryker(name, module, survivors);
  const equivalents = JSON.parse(readFileSync(join(root, "test", "mutants", `${name}.json`), "utf8"));
  const { figures, findings } = assessReport(report, equivalents);
  reportFindings(findings);
  console.log(JSON.stringify({ [name]: figures }));
}
