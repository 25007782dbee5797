// Runs the same program natively and in the sandbox, and compares their CPU time and output.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Package } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import { loadPackage } from "../../packages/cli/src/package/load-package.ts";
import type { PackageOptions } from "../../packages/cli/src/package/package-options.ts";
import { encodeInput } from "../../packages/sandbox/src/internal/frames.ts";
import { bundledSandbox } from "../../scripts/lib/programs.ts";
import { isSmoke, pickSize } from "./options.ts";

const SOURCES = join(import.meta.dirname, "..", "native");
/** The unit of times in /proc. */
const TICK_S = 0.01;
const ONE_THREAD = { OPENBLAS_NUM_THREADS: "1", OMP_NUM_THREADS: "1" };
const PYTHON = "/usr/bin/python3";

export type Program = {
  readonly name: string;
  /** The native command. */
  readonly argv: readonly string[];
  /** What `job run` would get. */
  readonly file: string;
  readonly options?: PackageOptions;
  /** Whether to measure its module without metering too. */
  readonly hasFloor?: boolean;
};

export type Comparison = {
  readonly nativeS: number;
  readonly sandboxS: number;
  readonly ratio: number;
  readonly matches: boolean;
  /** The same module in plain Node: unmetered, optimized, and without start-up. */
  readonly floorS?: number;
  /** The sandbox's time over the floor. */
  readonly floorRatio?: number;
};

/** Lists the programs, and compiles those in C into the folder. */
export function listPrograms(folder: string): readonly Program[] {
  const script = (name: string, runner: string, source: string, ...arg: string[]): Program => {
    const file = join(SOURCES, source);
    return { name, argv: [runner, file, ...arg], file, options: { arg } };
  };
  const onBothPythons = (program: Program): Program[] => [
    { ...program, options: { runtime: "python-3.11" } },
    { ...program, name: `${program.name}-3.13`, options: { runtime: "python-3.13" } },
  ];
  const sql = join(SOURCES, "sales.sql");
  const sha256 = script("sha256", process.execPath, "sha256.mjs", pickSize("1500", "1"));
  // The others have a fixed size, and most need Debian packages.
  if (isSmoke) return [sha256];

  return [
    compile("c", "heat.c", folder, []),
    compile("simd", "product.c", folder, ["-msimd128"]),
    ...onBothPythons({ ...script("python", PYTHON, "walk.py"), hasFloor: true }),
    { name: "sql", argv: ["sqlite3", "-csv", "-header", ":memory:", `.read "${sql}"`], file: sql, hasFloor: true },
    ...onBothPythons(script("pandas", PYTHON, "sales.py")),
    ...onBothPythons(script("matmul", PYTHON, "matmul.py")),
    script("javascript", process.execPath, "walk.mjs"),
    script("table", process.execPath, "sales.mjs"),
    sha256,
  ];
}

function compile(name: string, source: string, folder: string, wasmFlags: readonly string[]): Program {
  const [native, file] = [join(folder, name), join(folder, `${name}.wasm`)];
  const common = ["-O2", "-ffp-contract=off", join(SOURCES, source)];

  execFileSync("clang", [...common, "-o", native]);
  execFileSync("clang", ["--target=wasm32-wasi", ...wasmFlags, ...common, "-nodefaultlibs", "-lc", "-o", file]);
  return { name, argv: [native], file, hasFloor: true };
}

/** Runs a program once each way. The native and the sandbox's time include starting the process. */
export async function compare({ argv, file, options, hasFloor }: Program, folder: string): Promise<Comparison> {
  const [command = "", ...args] = argv;
  const env = { ...process.env, ...ONE_THREAD };
  const native = await measure(() => execFileSync(command, args, { env, encoding: "utf8" }));

  // Limits don't change the speed, and the slowest programs need more than the default ones.
  const pkg = await loadPackage(file, { wallTime: "10m", ...options }, folder);
  const { seconds, value: result } = await runInSandbox(pkg, folder);
  const floor = hasFloor ? measureFloor(pkg) : undefined;

  // SQLite's shell ends CSV lines with CRLF.
  const normalize = (text: string): string => text.replaceAll("\r\n", "\n");
  const output = result.kind === "ok" ? new TextDecoder().decode(result.output) : "";
  return {
    nativeS: native.seconds,
    sandboxS: seconds,
    ratio: Number((seconds / native.seconds).toFixed(1)),
    matches: normalize(output) === normalize(native.value) && (floor === undefined || floor.value === output),
    ...(floor && { floorS: floor.seconds, floorRatio: Number((seconds / floor.seconds).toFixed(2)) }),
  };
}

function measureFloor(pkg: Package): Measured<string> {
  const args = ["--no-liftoff", join(import.meta.dirname, "floor-process.ts")];
  const input = Buffer.concat(encodeInput(pkg));
  return JSON.parse(execFileSync(process.execPath, args, { input, encoding: "utf8" })) as Measured<string>;
}

/** Runs a program as a provider does, who has its interpreter cached. */
async function runInSandbox(pkg: Package, folder: string): Promise<Measured<RunResult>> {
  const { runIsolated } = await bundledSandbox();
  // Bubblewrap starts the same process, but hides its CPU time.
  const settings = { isolation: "process", keep: join(folder, "cache") } as const;

  const withoutFuel = { ...pkg, manifest: { ...pkg.manifest, limits: { ...pkg.manifest.limits, fuel: 1 } } };
  await runIsolated(withoutFuel, settings);

  return await measure(() => runIsolated(pkg, settings));
}

type Measured<T> = { readonly seconds: number; readonly value: T };

async function measure<T>(run: () => T | Promise<T>): Promise<Measured<T>> {
  const before = readChildTicks();
  const value = await run();
  return { seconds: Number(((readChildTicks() - before) * TICK_S).toFixed(2)), value };
}

/** The CPU time of all child processes that have ended: `cutime` and `cstime` in proc_pid_stat(5). */
function readChildTicks(): number {
  const stat = readFileSync("/proc/self/stat", "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return Number(fields[13]) + Number(fields[14]);
}
