// `npm run bench -- native`: the sandbox's CPU time, relative to running the same program natively. It also
// measures ready programs on large tables.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type DebianPackage, ensureDebianPackages, isCi } from "../scripts/test/debian.ts";
import { type Comparison, compare, listPrograms } from "./lib/native.ts";
import { isSmoke, readBenchOptions } from "./lib/options.ts";
import { measureReadyPrograms, type ReadyRun } from "./lib/ready-sizes.ts";

const USAGE = `usage: npm run bench -- native [options]

  --only <name>  run this program; repeatable
  --json         one line of JSON last`;

const PACKAGES: readonly DebianPackage[] = [
  { name: "clang", program: "clang", why: "the C programs" },
  { name: "lld", program: "wasm-ld", why: "linking WebAssembly" },
  { name: "wasi-libc", program: "/usr/lib/wasm32-wasi/libc.a", why: "the C library" },
  { name: "sqlite3", program: "sqlite3", why: "native SQL" },
  { name: "python3-pandas", program: "/usr/lib/python3/dist-packages/pandas", why: "native numpy and pandas" },
  { name: "libopenblas0", program: "/usr/share/doc/libopenblas0", why: "a native matrix product" },
];

const { only, json } = readBenchOptions(USAGE, {
  only: { type: "string", multiple: true, default: [] },
  json: { type: "boolean" },
});

const missing = ensureDebianPackages(isSmoke ? [] : PACKAGES, isCi);
if (missing !== undefined) {
  console.error(missing);
  process.exit(1);
}

const folder = mkdtempSync(join(tmpdir(), "quorate-native-"));
const comparisons: Record<string, Comparison> = {};
let ready: readonly ReadyRun[];
try {
  for (const program of listPrograms(folder)) {
    if (only.length === 0 || only.includes(program.name)) comparisons[program.name] = await compare(program, folder);
  }
  ready = await measureReadyPrograms(folder, only);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

const entries = Object.entries(comparisons);
const mismatches = [...Object.values(comparisons), ...ready].filter(({ matches }) => !matches).length;
const ratios = Object.fromEntries(entries.map(([name, { ratio }]) => [name, ratio]));
const floorRatios = Object.fromEntries(entries.map(([name, { floorRatio }]) => [name, floorRatio]));

console.table(comparisons);
console.table(ready);
if (json) console.log(JSON.stringify({ native: { mismatches, ratios, floorRatios, ready } }));
if (mismatches > 0 || (isSmoke && entries.length + ready.length === 0)) process.exitCode = 1;
