import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { builtinModules } from "node:module";
import { tmpdir } from "node:os";
import { delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { FatalError } from "@quorate/core";
import { hasModule } from "@quorate/sandbox";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { adaptEntry, IS_MAIN, resolveIsMain } from "./adapt-entry.ts";
import { PROJECT_FILE, type Project, resolveInside } from "./project.ts";

const ESBUILD = "esbuild@0.28.2";

/** esbuild reports its own helpers as an external import, though it bundles them. */
const ESBUILD_RUNTIME = "<runtime>";

/** What a program should use in place of Node's built-in modules. */
const ALTERNATIVES: readonly (readonly [names: RegExp, why: string])[] = [
  [/^(http|https|http2|net|dgram|dns|tls)\b/, "There is no network. Bring the data along as files."],
  [/^(child_process|cluster|worker_threads)\b/, "There are no other processes and no threads."],
];

type Metafile = {
  readonly inputs: Readonly<
    Record<string, { readonly imports: readonly { readonly path: string; readonly external?: boolean }[] }>
  >;
  readonly outputs: Readonly<Record<string, { readonly entryPoint?: string }>>;
};

/**
 * Bundles a JavaScript or TypeScript program and its imports into one file.
 *
 * @throws FatalError `BUILD_FAILED`, or `PROGRAM_UNUSABLE` if it needs something that providers don't have.
 */
export function bundleProgram(source: string, target: string): void {
  safeWriteFile(target, createBundle(source), SHARED);
}

/**
 * Returns the text of that bundle.
 *
 * @throws FatalError `BUILD_FAILED`, `PROGRAM_UNUSABLE`
 */
export function createBundle(source: string): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-build-"));
  try {
    const report = join(folder, "report.json");
    const modules = builtinModules.map((name) => `--external:${name}`);
    const made = join(folder, "program.js");
    const options = ["--bundle", "--format=esm", "--platform=browser", "--target=es2023", "--log-level=warning"];
    // For browsers, esbuild would fix this variable at "development".
    options.push("--define:process.env.NODE_ENV=process.env.NODE_ENV");
    options.push(`--define:import.meta.main=${IS_MAIN}`);
    const files = [resolve(source), `--outfile=${made}`, `--metafile=${report}`, "--external:node:*"];
    // npm uses the project's esbuild, or downloads it once.
    const args = [
      "exec",
      "--yes",
      "--no-update-notifier",
      `--package=${ESBUILD}`,
      "--",
      "esbuild",
      ...files,
      ...options,
      ...modules,
    ];
    const advice = `If packages are missing, run npm install in ${dirname(resolve(source))}`;
    const [npm, ...script] = findNpm();
    run(npm, [...script, ...args], dirname(resolve(source)), `${source} can't be bundled. ${advice}`);
    const { inputs, outputs } = JSON.parse(readFileSync(report, "utf8")) as Metafile;
    const missing = Object.entries(inputs).flatMap(([file, { imports }]) =>
      imports
        .filter(({ path, external }) => external === true && path !== ESBUILD_RUNTIME && !hasModule(path))
        .map(({ path }) => explain(file, path)),
    );
    const entry = Object.values(outputs).find(({ entryPoint }) => entryPoint !== undefined)?.entryPoint ?? "";
    if (missing.length === 0) return adaptEntry(resolveIsMain(readFileSync(made, "utf8"), entry));
    throw new FatalError(
      "PROGRAM_UNUSABLE",
      `${source} needs what no provider has:\n${[...new Set(missing)].join("\n")}\nLeave it ` +
        "out, or use another package.",
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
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

function explain(file: string, path: string): string {
  const name = path.replace(/^node:/, "");
  const why = ALTERNATIVES.find(([names]) => names.test(name))?.[1] ?? "It belongs to Node.";
  return `  ${path}, which ${file} imports. ${why}`;
}

/**
 * Builds a project's program, and returns its path.
 *
 * @throws FatalError `BUILD_FAILED`, `PROGRAM_UNUSABLE`, `USAGE_PROJECT`
 */
export function buildProject(folder: string, { source, build, program }: Project): string {
  const target = resolveInside(folder, program, true);
  if (source !== undefined) bundleProgram(resolveInside(folder, source), target);
  else if (build !== undefined) run(build, [], folder, `"${build}" failed`);
  if (existsSync(target)) return target;
  throw new FatalError(
    "BUILD_FAILED",
    `There is no ${target}. Say in ${join(folder, PROJECT_FILE)} how it's made, with "build" or "source".`,
  );
}

/** Runs a tool with its output on stderr. Without arguments, runs a shell command. */
function run(command: string, args: readonly string[], cwd: string, failure: string): void {
  // Under npx, npm 11.19 copies this from .npmrc to the environment, where `npm install` refuses it.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  const { status, error } = spawnSync(command, args, { cwd, env, shell: args.length === 0, stdio: ["ignore", 2, 2] });
  if (status === 0) return;
  const why = error === undefined ? "What it said is above" : error.message;
  throw new FatalError("BUILD_FAILED", `${failure}. ${why}. Nothing was changed.`);
}
