// `npm run bench -- conformance`: whether packages give the same answers wherever they run.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { chooseRuntime } from "@quorate/runtimes";
import { conformancePackages } from "../packages/sandbox/src/testing/conformance.ts";
import { runBatch, summarizeResult } from "../packages/sandbox/src/testing/run-batch.ts";
import { keepFiles, prettyJson } from "../scripts/lib/check.ts";
import { root } from "../scripts/lib/workspace.ts";
import { requirePrograms } from "../scripts/test/requirements.ts";
import { ENGINES } from "../test/e2e/web/support/engines/tab.ts";
import { runInPage } from "../test/e2e/web/support/run-in-page.ts";
import { packagePlainScript } from "../test/support/plain-script.ts";
import { isSmoke, pickCases, pickSize, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- conformance [--only <text>] [--python] [--json] [--write]

Runs all packages on record in Firefox and WebKit, three times each in Chromium, a child process and bubblewrap,
with other compilers of V8, and on little stack and memory. Outcome, bytes, fuel and memory must be those of
test/vectors/answers.json and python-answers.json. Where there is little room, and in a browser, a run may also end
without an answer.

  --only    places whose name holds this text
  --python  only the scripts in bench/conformance, which run on the current Python
  --write   write the record, from a child process`;

const { only, python, json, write } = readBenchOptions(USAGE, {
  only: { type: "string", default: "" },
  python: { type: "boolean" },
  json: { type: "boolean" },
  write: { type: "boolean" },
});

const SCRIPTS = join(import.meta.dirname, "conformance");
const engineCases = [...conformancePackages].map(([name, make]) => ({ name, make, file: "test/vectors/answers.json" }));
// Without a launcher, so that the record depends only on the engine and the interpreter.
const pythonCases = readdirSync(SCRIPTS).map((script) => ({
  name: `python: ${script}`,
  make: () => {
    const files = { [script]: readFileSync(join(SCRIPTS, script)) };
    return packagePlainScript({ program: script, files }, chooseRuntime(script, new Map(Object.entries(files))));
  },
  file: "test/vectors/python-answers.json",
}));

const cases = python
  ? pythonCases
  : pickCases(
      [...engineCases, ...pythonCases],
      ["wasi: f64.div", "wasi: a call of another type", "js: a rejection that nothing handles"],
    );
const names = cases.map(({ name }) => name);
const recordFiles = [...new Set(cases.map(({ file }) => file))];
const packages = await Promise.all(cases.map(({ make }) => make()));
const REPEATS = pickSize(3, 1);
const child = (isolation: "process" | "bubblewrap", ...flags: readonly string[]) => {
  return async () => (await runBatch(packages, isolation, flags)).map(summarizeResult);
};
const COMPILERS = ["--liftoff-only", "--no-liftoff", "--no-wasm-tier-up", "--wasm-tiering-budget=1000"];
const LOW_MEMORY = ["--max-old-space-size=24", "--wasm-max-mem-pages=400"];

/** A `small` environment has fewer resources than a provider, so a run there may end without an answer. */
type Place = { readonly times: number; readonly small?: true; readonly run: () => Promise<readonly string[]> };
const places: Readonly<Record<string, Place>> = {
  "web app in WebKit": { times: 1, small: true, run: () => runInPage(ENGINES.WebKit, packages) },
  "web app in Firefox": { times: 1, small: true, run: () => runInPage(ENGINES.Firefox, packages) },
  "web app in Chromium": { times: REPEATS, small: true, run: () => runInPage(ENGINES.Chromium, packages) },
  "child process": { times: REPEATS, run: child("process") },
  bubblewrap: { times: REPEATS, run: child("bubblewrap") },
  ...Object.fromEntries(COMPILERS.map((flag) => [`V8 with ${flag}`, { times: 1, run: child("process", flag) }])),
  "little stack": { times: 1, small: true, run: child("process", "--stack-size=500") },
  "little memory": { times: 1, small: true, run: child("process", ...LOW_MEMORY) },
};

if (write) {
  assert.ok(!isSmoke, "--write needs all packages. Leave out --smoke.");
  const answers = await child("process")();
  for (const path of recordFiles) {
    const entries = cases.flatMap(({ name, file }, at) => (file === path ? [[name, answers[at]]] : []));
    keepFiles({ [path]: prettyJson(Object.fromEntries(entries)) }, true);
  }
} else {
  if ("bubblewrap".includes(only)) requirePrograms("bubblewrap");
  if ("web app in Chromium".includes(only)) requirePrograms("chromium-headless-shell");
  if ("web app in Firefox".includes(only)) requirePrograms("firefox-esr");
  if ("web app in WebKit".includes(only)) requirePrograms("webkit2gtk-driver", "xvfb");

  const records = recordFiles.map((path) => JSON.parse(readFileSync(join(root, path), "utf8")));
  const record: Readonly<Record<string, string>> = Object.assign({}, ...records);
  let [runs, differences] = [0, 0];
  for (const [place, { times, small, run }] of Object.entries(places)) {
    for (let time = 1; place.includes(only) && time <= times; time += 1) {
      const answers = await run();
      // A smoke run's packages fit everywhere, so a missing answer means that the place is broken.
      const isUntold = (answer: string | undefined): boolean => small === true && !isSmoke && answer === "report";
      const wrong = names.filter((name, at) => answers[at] !== record[name] && !isUntold(answers[at]));
      runs += answers.length;
      differences += wrong.length;
      const told = answers.filter((answer) => !isUntold(answer)).length;
      console.log(`${place}, ${time} of ${times}: ${told} answers, ${wrong.length} differ`);
      for (const name of wrong) console.log(`  ${name}: ${answers[names.indexOf(name)]}, on record ${record[name]}`);
    }
  }
  if (json) console.log(JSON.stringify({ conformance: { packages: names.length, runs, differences } }));
  if (differences > 0 || (isSmoke && runs === 0)) process.exitCode = 1;
}
