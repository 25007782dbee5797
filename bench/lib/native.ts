// Runs the same program natively and in the sandbox, and compares their CPU time and output.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { RunResult } from "@quorate/sandbox";
import { loadPackage } from "../../packages/cli/src/package/load-package.ts";
import type { PackageOptions } from "../../packages/cli/src/package/package-options.ts";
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
};

export type Comparison = {
  readonly nativeS: number;
  readonly sandboxS: number;
  readonly ratio: number;
  readonly matches: boolean;
};

/** Lists the programs, and compiles those in C into the folder. */
export function listPrograms(folder: string): readonly Program[] {
  const script = (name: string, runner: string, source: string, ...arg: string[]): Program => {
    const file = join(SOURCES, source);
    return { name, argv: [runner, file, ...arg], file, options: { arg } };
  };
  const sql = join(SOURCES, "sales.sql");
  const sha256 = script("sha256", process.execPath, "sha256.mjs", pickSize("1500", "1"));
  // The others have a fixed size, and most need Debian packages.
  if (isSmoke) return [sha256];

  return [
    compile("c", "heat.c", folder, []),
    compile("simd", "product.c", folder, ["-msimd128"]),
    script("python", PYTHON, "walk.py"),
    { name: "sql", argv: ["sqlite3", "-csv", "-header", ":memory:", `.read "${sql}"`], file: sql },
    script("pandas", PYTHON, "sales.py"),
    script("matmul", PYTHON, "matmul.py"),
    script("javascript", process.execPath, "walk.mjs"),
    sha256,
  ];
}

function compile(name: string, source: string, folder: string, wasmFlags: readonly string[]): Program {
  const [native, file] = [join(folder, name), join(folder, `${name}.wasm`)];
  const common = ["-O2", "-ffp-contract=off", join(SOURCES, source)];

  execFileSync("clang", [...common, "-o", native]);
  execFileSync("clang", ["--target=wasm32-wasi", ...wasmFlags, ...common, "-nodefaultlibs", "-lc", "-o", file]);
  return { name, argv: [native], file };
}

/** Runs a program once each way. Both times include starting the process. */
export async function compare({ argv, file, options }: Program, folder: string): Promise<Comparison> {
  const [command = "", ...args] = argv;
  const env = { ...process.env, ...ONE_THREAD };
  const native = await measure(() => execFileSync(command, args, { env, encoding: "utf8" }));
  const { seconds, value: result } = await runInSandbox(file, options ?? {}, folder);

  // SQLite's shell ends CSV lines with CRLF.
  const normalize = (text: string): string => text.replaceAll("\r\n", "\n");
  const output = result.kind === "ok" ? new TextDecoder().decode(result.output) : "";
  return {
    nativeS: native.seconds,
    sandboxS: seconds,
    ratio: Number((seconds / native.seconds).toFixed(1)),
    matches: normalize(output) === normalize(native.value),
  };
}

/** Runs a program as a provider does, who has its interpreter cached. */
async function runInSandbox(file: string, options: PackageOptions, folder: string): Promise<Measured<RunResult>> {
  const { runIsolated } = await bundledSandbox();
  // Bubblewrap starts the same process, but hides its CPU time.
  const settings = { isolation: "process", keep: join(folder, "cache") } as const;

  // Limits don't change the speed, and the slowest programs need more than the default ones.
  const pkg = await loadPackage(file, { wallTime: "10m", ...options }, folder);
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
