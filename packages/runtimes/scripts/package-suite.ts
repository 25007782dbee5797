/**
 * Runs numpy's and pandas' own tests in the sandbox. Each argument is a job, with pytest's arguments between spaces.
 * Prints a line of JSON for each.
 *
 *   pip download --dest WHEELS pytest==9.2.0 hypothesis==6.140.0
 *   node packages/runtimes/scripts/package-suite.ts BUILD_FOLDER/packages WHEELS pandas/tests/reshape …
 */
import { globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { fuelFor } from "@quorate/core/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { runIsolated } from "@quorate/sandbox/node";
import { interpretedBy, loadRuntime } from "../src/index.ts";

const PROGRAM = "package-suite.py";
const HOUR_MS = 3_600_000;
const limits = { fuel: fuelFor(HOUR_MS), memoryBytes: 2 ** 31, outputBytes: 2 ** 28, wallTimeMs: HOUR_MS };

function readFiles(folder: string, patterns: string[], prefix = ""): [string, Uint8Array][] {
  const paths = globSync(patterns, { cwd: folder }).filter((path) => statSync(join(folder, path)).isFile());
  return paths.map((path) => [prefix + path, readFileSync(join(folder, path))]);
}

const [packages = "", wheels = "", ...jobs] = process.argv.slice(2);
const runtime = await loadRuntime("python-3.13-pandas");
const files = new Map([
  ...readFiles(import.meta.dirname, [PROGRAM]),
  ...readFiles(wheels, ["*.whl"]),
  ...readFiles(
    packages,
    ["**/tests/**/*.{py,csv,txt,pkl,gz}", "**/{__init__,conftest}.py", "*/pyproject.toml"],
    "suite/",
  ),
]);

for (const job of jobs) {
  const args = job.split(" ").map((word) => word.replace(/(?:numpy|pandas)\//, "/suite/$&"));
  const manifest = { version: 1, engine: newestEngine("wasi-p1"), program: PROGRAM, args, env: {}, limits } as const;
  const result = await runIsolated(interpretedBy(runtime, { manifest, files }), { isolation: "process" });

  const json = result.kind === "ok" ? /\{"passed".*\}/.exec(Buffer.from(result.output).toString()) : null;
  const unfinished = result.kind === "report" ? result.detail : result.diagnostics.slice(-2_000);
  console.log(JSON.stringify({ job, ...(json === null ? { unfinished } : JSON.parse(json[0])) }));
}
