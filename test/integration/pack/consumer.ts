// Helpers that use our packages as a consuming project would.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Surface } from "../../../scripts/check-exports.ts";
import { TSC } from "../../../scripts/lib/compile.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { run } from "./install.ts";

/** Imports specifiers in the project, each after the other, and returns the names that they export, or the error. */
export function importedNames(
  project: string,
  node: string,
  specifiers: readonly string[],
): Readonly<Record<string, readonly string[] | string>> {
  const script = `const names = {};
    for (const specifier of ${JSON.stringify(specifiers)})
      names[specifier] = await import(specifier).then((module) => Object.keys(module).sort(), (error) => error.stack);
    console.log(JSON.stringify(names));
    process.exit();`;
  const printed = run(node, ["--input-type=module", "--eval", script], project).trim().split("\n").at(-1) ?? "";
  return JSON.parse(printed) as Readonly<Record<string, readonly string[] | string>>;
}

/** The recorded value exports, which scripts/check-exports.ts keeps in sync with the source. */
export function recordedNames(name: string, subpath: string): readonly string[] {
  const surface = JSON.parse(readFileSync(join(root, "test/vectors/exports.json"), "utf8")) as Surface;
  return (surface[name + subpath.slice(1)] ?? []).filter((entry) => !entry.startsWith("type "));
}

/** Compiler errors in the consumer and our declarations, ignoring third-party ones. */
export function ourErrors(
  project: string,
  compiler: string,
  compilerOptions: Record<string, unknown>,
  file: string,
): readonly string[] {
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, files: [file] }));
  const tsc =
    compiler === "typescript" ? [join(root, "node_modules/typescript/bin/tsc"), "--pretty", "false", "-p"] : TSC;
  const { stdout } = spawnSync(process.execPath, [...tsc, project], {
    encoding: "utf8",
    cwd: project,
  });
  return stdout
    .split("\n")
    .filter((line) => /^(\w+\.ts|node_modules\/@?quorate\/(?!packages\/node_modules))|^error/.test(line));
}

/** Compiler options of a strict project. */
export function consumerOptions(moduleResolution: string): Record<string, unknown> {
  return {
    target: "es2022",
    lib: ["es2024", "dom", "dom.iterable", "esnext.disposable"],
    module: moduleResolution === "bundler" ? "preserve" : "nodenext",
    moduleResolution,
    strict: true,
    noEmit: true,
    types: ["node"],
    typeRoots: [join(root, "node_modules", "@types")],
  };
}
