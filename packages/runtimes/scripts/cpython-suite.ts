/**
 * Runs CPython's own tests in the sandbox, one job for each module. Prints a line of JSON for each, then the totals.
 *
 *   apt-get install libpython3.11-testsuite
 *   node packages/runtimes/scripts/cpython-suite.ts /usr/lib/python3.11 [test_math …]
 *
 * For Python 3.13, give it `cpython/Lib` of the build's folder.
 * Debian leaves out test_sqlite3 and test_tomllib: add them to a copy of that folder, from Lib/test of the source package.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { isMainThread, Worker } from "node:worker_threads";
import { fuelFor } from "@quorate/core/internal";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { ENGINE_STACK_KIB } from "@quorate/sandbox/internal/node";
import { interpretedBy, loadRuntime } from "../src/index.ts";

type Outcome = {
  readonly passed: number;
  readonly failed: Readonly<Record<string, string>>;
  readonly skipped: Readonly<Record<string, string>>;
  /** Why the module couldn't be imported. */
  readonly unavailable?: string;
};

const PROGRAM = "cpython-suite.py";
/** The rest of test_asyncio is about sockets and processes. */
const ASYNCIO = ["futures2", "locks", "queues", "taskgroups", "timeouts", "waitfor"];
/** Each module gets the compute limit of a five-minute job. */
const limits = { fuel: fuelFor(300_000), memoryBytes: 2 ** 30, outputBytes: 2 ** 26, wallTimeMs: 3_600_000 };

// A thread can have as much stack as a provider gives to a job.
const resourceLimits = { stackSizeMb: ENGINE_STACK_KIB["wasi-p1"] / 1_024 };
if (isMainThread) new Worker(new URL(import.meta.url), { argv: process.argv.slice(2), resourceLimits });
else await runSuite(process.argv[2] ?? "/usr/lib/python3.11", process.argv.slice(3));

async function runSuite(library: string, chosen: readonly string[]): Promise<void> {
  const files = readLibrary(library).set(PROGRAM, readFileSync(new URL(PROGRAM, import.meta.url)));
  const all = readdirSync(join(library, "test")).flatMap((name) => /^(test_\w+)(\.py)?$/.exec(name)?.[1] ?? []);
  all.push(...ASYNCIO.map((name) => `test_asyncio.test_${name}`));
  // That module is new in 3.13.
  const runtime = await loadRuntime(files.has("cpython/_colorize.py") ? "python-3.13" : "python");
  const totals = { modules: 0, unavailable: 0, unfinished: 0, passed: 0, failed: 0, skipped: 0 };
  for (const module of chosen.length > 0 ? chosen : all) {
    const engine = newestEngine("wasi-p1");
    const manifest = { version: 1, engine, program: PROGRAM, args: [module], env: {}, limits } as const;
    const result = await runPackage(interpretedBy(runtime, { manifest, files }));
    const json =
      result.kind === "ok" ? /\{"(passed|unavailable)".*\}/.exec(Buffer.from(result.output).toString()) : null;
    totals.modules += 1;
    if (json === null) {
      totals.unfinished += 1;
      const reason = result.kind === "report" ? result.detail : result.diagnostics.slice(-300);
      console.log(JSON.stringify({ module, unfinished: reason, fuel: result.usage.fuel }));
      continue;
    }
    const outcome = JSON.parse(json[0]) as Outcome;
    totals.unavailable += outcome.unavailable === undefined ? 0 : 1;
    totals.passed += outcome.passed;
    totals.failed += Object.keys(outcome.failed).length;
    totals.skipped += Object.keys(outcome.skipped).length;
    console.log(JSON.stringify({ module, ...outcome }));
  }
  console.log(JSON.stringify(totals));
}

/** The tests as the package `test`, and the library's sources in a folder where only the runner looks. */
function readLibrary(library: string): Map<string, Uint8Array> {
  const files = new Map<string, Uint8Array>();
  for (const entry of readdirSync(library, { recursive: true, withFileTypes: true })) {
    const path = relative(library, join(entry.parentPath, entry.name));
    if (!entry.isFile() || path.includes("__pycache__")) continue;
    if (path.startsWith("test/")) files.set(path, readFileSync(join(library, path)));
    else if (path.endsWith(".py")) files.set(`cpython/${path}`, readFileSync(join(library, path)));
  }
  return files;
}
