import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { FatalError } from "@quorate/core";
import { hasModule } from "@quorate/sandbox/internal";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { adaptEntry, resolveIsMain } from "./adapt-entry.ts";
import { BUNDLE_OPTIONS, bundleExactly, ESBUILD_VERSION } from "./bundle-exactly.ts";
import { BUILTINS } from "./node-builtins.ts";
import { PROJECT_FILE, type Project, resolveInside } from "./project.ts";

/** esbuild reports its own helpers as an external import, though it bundles them. */
const ESBUILD_RUNTIME = "<runtime>";

type Metafile = {
  readonly inputs: Readonly<
    Record<string, { readonly imports: readonly { readonly path: string; readonly external?: boolean }[] }>
  >;
  readonly outputs: Readonly<Record<string, { readonly entryPoint?: string }>>;
};

/**
 * Bundles a JavaScript or TypeScript program and its imports into one file.
 *
 * @throws FatalError `BUILD_FAILED`
 */
export async function bundleProgram(source: string, target: string): Promise<void> {
  safeWriteFile(target, await createBundle(source), SHARED);
}

/**
 * Returns the text of that bundle.
 *
 * @throws FatalError `BUILD_FAILED`
 */
export async function createBundle(source: string): Promise<string> {
  const { text, entry, isComplete } = bundleAsReleased(source);
  return adaptEntry(resolveIsMain(isComplete ? text : await completeBundle(source), entry));
}

/** Published rules hashes cover these bytes, so they stand unless they import something that the sandbox lacks. */
function bundleAsReleased(source: string): { text: string; entry: string; isComplete: boolean } {
  const folder = mkdtempSync(join(tmpdir(), "quorate-build-"));
  try {
    const report = join(folder, "report.json");
    const made = join(folder, "program.js");
    const { define, ...options } = BUNDLE_OPTIONS;
    runWithEsbuild(source, [
      "esbuild",
      resolve(source),
      `--outfile=${made}`,
      `--metafile=${report}`,
      "--bundle",
      "--log-level=warning",
      ...Object.entries(options).map(([name, value]) => `--${name}=${value}`),
      ...Object.entries(define).map(([name, value]) => `--define:${name}=${value}`),
      ...["node:*", ...BUILTINS].map((name) => `--external:${name}`),
    ]);

    const { inputs, outputs } = JSON.parse(readFileSync(report, "utf8")) as Metafile;
    const isComplete = Object.values(inputs)
      .flatMap(({ imports }) => imports)
      .every(({ path, external }) => external !== true || path === ESBUILD_RUNTIME || hasModule(path));
    const entry = Object.values(outputs).find(({ entryPoint }) => entryPoint !== undefined)?.entryPoint ?? "";
    return { text: readFileSync(made, "utf8"), entry, isComplete };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function completeBundle(source: string): Promise<string> {
  const searchPath = runWithEsbuild(source, ["node", "--print", "process.env.PATH"], "pipe").trim();
  try {
    return await bundleExactly(resolve(source), searchPath);
  } catch (cause) {
    const why = cause instanceof Error && !("errors" in cause) ? cause.message : "What it said is above";
    throw new FatalError("BUILD_FAILED", `${describeFailure(source)}. ${why}. Nothing was changed.`, { cause });
  }
}

/** npm uses the project's esbuild, or downloads it once. */
function runWithEsbuild(source: string, command: readonly string[], stdout?: "pipe"): string {
  const [npm, ...script] = findNpm();
  const args = ["exec", "--yes", "--no-update-notifier", `--package=esbuild@${ESBUILD_VERSION}`, "--", ...command];
  return run(npm, [...script, ...args], dirname(resolve(source)), describeFailure(source), stdout);
}

function describeFailure(source: string): string {
  return (
    `${source} can't be bundled. If packages are missing, run npm install in ${dirname(resolve(source))}. ` +
    "If CommonJS can't run in strict mode, start its job with --project"
  );
}

/**
 * On Windows `npm` is a batch file, which only a shell can start. A shell would need quoting, so this runs npm's own
 * script.
 */
function findNpm(): readonly [string, ...string[]] {
  if (process.platform !== "win32") return ["npm"];
  const script = [...(process.env.PATH ?? "").split(delimiter), dirname(process.execPath)]
    .filter((folder) => isAbsolute(folder))
    .map((folder) => join(folder, "node_modules", "npm", "bin", "npm-cli.js"))
    .find((file) => existsSync(file));
  // Version managers such as Volta install an npm.exe.
  return script === undefined ? ["npm"] : [process.execPath, script];
}

/**
 * Builds a project's program, and returns its path.
 *
 * @throws FatalError `BUILD_FAILED`, `USAGE_PROJECT`
 */
export async function buildProject(folder: string, { source, build, program }: Project): Promise<string> {
  const target = resolveInside(folder, program, true);
  if (source !== undefined) await bundleProgram(resolveInside(folder, source), target);
  else if (build !== undefined) run(build, [], folder, `"${build}" failed`);
  if (existsSync(target)) return target;
  throw new FatalError(
    "BUILD_FAILED",
    `There is no ${target}. Say in ${join(folder, PROJECT_FILE)} how it's made, with "build" or "source".`,
  );
}

/** Runs a tool with its output on stderr, or returns that with `pipe`. Without arguments, runs a shell command. */
function run(command: string, args: readonly string[], cwd: string, failure: string, output?: "pipe"): string {
  // Under npx, npm 11.19 copies this from .npmrc to the environment, where `npm install` refuses it.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  const shell = args.length === 0;
  const { status, error, stdout } = spawnSync(command, args, { cwd, env, shell, stdio: ["ignore", output ?? 2, 2] });
  if (status === 0) return stdout?.toString() ?? "";
  const why = error === undefined ? "What it said is above" : error.message;
  throw new FatalError("BUILD_FAILED", `${failure}. ${why}. Nothing was changed.`);
}
