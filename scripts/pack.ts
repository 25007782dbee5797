// Packs every package that users install: JavaScript with types in place of TypeScript, a package.json that names them, licence and
// README. Node refuses to strip types below node_modules, so what is published is never what the workspace runs.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { buildSync } from "esbuild";
import { ExitCode } from "../packages/cli/src/exit-codes.ts";
import { isMain, readOptions } from "./lib/check.ts";
import { buildCommand } from "./lib/command.ts";
import { compile } from "./lib/compile.ts";
import { isTestFile } from "./lib/files.ts";
import { type Manifest, packageNames, readManifest, root } from "./lib/workspace.ts";
import { ensureBuilt } from "./web.ts";

/** The package of Solidity sources: interfaces, and the types that they import, from `contracts/`. */
const SOLIDITY_PACKAGE = "contracts";
/** A market for tests of others, by its name in that package. */
const MOCK = { name: "testing/MockJobMarket.sol", source: "test/contracts/harness/MockJobMarket.sol" } as const;
/** What the contracts are compiled with, and what compilers of others may be. */
const PRAGMA = { exact: "pragma solidity 0.8.37;", loose: "pragma solidity ^0.8.24;" } as const;

/** What pages without a bundler load: one file, made of a source of a package and named in its `files`. */
const SCRIPTS: Readonly<Record<string, { readonly entry: string; readonly file: string }>> = {
  "receipt-check": { entry: "src/script.ts", file: "quorate-receipt.js" },
  sdk: { entry: "src/page/script.ts", file: "quorate-result.js" },
};

/** The command line, which is installed without the other packages. */
const COMMAND = "quorate";

/** A package that was packed. */
export type Packed = { readonly name: string; readonly tarball: string; readonly bytes: number };

/** Packs packages, by their folder names under `packages/`, or `quorate` for the command line; all unless told. */
export async function packPackages(
  destination: string,
  names: readonly string[] = [COMMAND, ...publicPackages()],
): Promise<readonly Packed[]> {
  mkdirSync(destination, { recursive: true });
  // It is carried as built files.
  if (names.includes("web") || names.includes(COMMAND)) await ensureBuilt(console.error);
  mkdirSync(join(root, ".cache"), { recursive: true });
  // Below the repository, so that TypeScript finds the dependencies.
  const work = mkdtempSync(join(root, ".cache", "pack-"));
  try {
    const packages = names.filter((name) => name !== COMMAND);
    emit(packages, work);
    const staged = packages.map((name) => stage(name, work));
    if (names.includes(COMMAND)) {
      await buildCommand(join(work, COMMAND));
      staged.push(join(work, COMMAND), underFormerName(join(work, COMMAND)));
    }
    const args = ["pack", "--json", "--ignore-scripts", "--loglevel=error", "--pack-destination", destination];
    const npm = spawnSync("npm", [...args, ...staged], { cwd: work, encoding: "utf8" });
    if (npm.status !== 0) throw new Error(`npm pack failed: ${npm.stderr}${npm.stdout}`);
    // npm 10 prints a list, npm 11 an object by name.
    const report = Object.values(JSON.parse(npm.stdout)) as { name: string; filename: string; size: number }[];
    return report.map(({ name, filename, size }) => ({ name, tarball: join(destination, filename), bytes: size }));
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Folder names of the packages that users install: those not marked private. */
export function publicPackages(): readonly string[] {
  return packageNames().filter((name) => readManifest(join(root, "packages", name)).private !== true);
}

/** The command line was `@quorate/cli` in the first release, and gave programs its exit codes. */
function underFormerName(command: string): string {
  const target = `${command}-cli`;
  cpSync(command, target, { recursive: true });
  const { files = [], ...manifest } = readManifest(command);
  const index = { types: "./index.d.ts", default: "./index.js" };
  const own = { name: "@quorate/cli", exports: { ".": index, "./package.json": "./package.json" } };
  writeFileSync(
    join(target, "package.json"),
    JSON.stringify({ ...manifest, ...own, files: [...files, "index.js", "index.d.ts"] }),
  );
  const codes = JSON.stringify(ExitCode);
  writeFileSync(join(target, "index.js"), `export const ExitCode = ${codes};\n`);
  const type = "export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];";
  writeFileSync(join(target, "index.d.ts"), `export declare const ExitCode: Readonly<${codes}>;\n${type}\n`);
  return target;
}

/** Compiles all packages in one go, each to `<work>/js/<name>/src`. */
function emit(names: readonly string[], work: string): void {
  const config = {
    compilerOptions: {
      noEmit: false,
      rewriteRelativeImportExtensions: true,
      rootDir: join(root, "packages"),
      outDir: join(work, "js"),
      typeRoots: [join(root, "node_modules", "@types")],
    },
    files: names.flatMap((name) => sources(name).map((file) => join(root, "packages", name, file))),
  };
  if (config.files.length === 0) return;
  const errors = compile(work, config);
  if (errors.length > 0) throw new Error(`TypeScript refuses to emit:\n${errors.join("\n")}`);
}

function sources(name: string): readonly string[] {
  return globSync("src/**/*.{ts,tsx,mts}", { cwd: join(root, "packages", name) }).filter(
    (file) => !isTestFile(file) && !file.endsWith(".d.ts"),
  );
}

/** Puts one package together as npm will carry it. */
function stage(name: string, work: string): string {
  const source = join(root, "packages", name);
  const target = join(work, "packages", name);
  mkdirSync(target, { recursive: true });
  if (name === SOLIDITY_PACKAGE) copySolidity(target);
  else cpSync(join(work, "js", name, "src"), join(target, "dist"), { recursive: true });
  for (const file of globSync("src/**/*", { cwd: source, withFileTypes: false })) {
    const isSource = /\.m?tsx?$/.test(file) && !file.endsWith(".d.ts");
    if (isSource || isTestFile(file) || !/\.\w+$/.test(file)) continue;
    cpSync(join(source, file), join(target, "dist", relative("src", file)), { recursive: true });
  }
  for (const file of globSync("dist/**/*.{js,mjs,ts}", { cwd: target })) {
    const path = join(target, file);
    const text = readFileSync(path, "utf8");
    const rewritten = rewriteReferences(text);
    const left = /(?:from|import\(?|new URL\()\s*["'](\.[^"']*\.m?ts)["']/.exec(rewritten)?.[1];
    if (left !== undefined && !file.endsWith(".ts"))
      throw new Error(`packages/${name}: ${file} still refers to ${left}, which is not packed`);
    if (rewritten !== text) writeFileSync(path, rewritten);
  }
  const script = SCRIPTS[name];
  if (script !== undefined)
    buildSync({
      entryPoints: [join(source, script.entry)],
      outfile: join(target, script.file),
      // Whoever only checks runs no programs.
      external: ["@quorate/sandbox"],
      bundle: true,
      minify: true,
      format: "iife",
      target: "es2022",
      logLevel: "silent",
    });
  const manifest = readManifest(source);
  for (const extra of manifest.files ?? []) {
    if (extra !== "dist" && existsSync(join(source, extra)))
      cpSync(join(source, extra), join(target, extra), { recursive: true });
  }
  const licence = join(source, "LICENSE");
  if (!existsSync(licence) && manifest.license !== "MIT")
    throw new Error(`packages/${name} is under ${manifest.license} and has no LICENSE file`);
  cpSync(existsSync(licence) ? licence : join(root, "LICENSE"), join(target, "LICENSE"));
  const readme = join(source, "README.md");
  if (existsSync(readme)) cpSync(readme, join(target, "README.md"));
  else writeFileSync(join(target, "README.md"), defaultReadme(manifest));
  writeFileSync(join(target, "package.json"), `${JSON.stringify(packedManifest(manifest), undefined, 2)}\n`);
  return target;
}

/** Copies the interfaces and all that they import, and the market for tests. */
function copySolidity(target: string): void {
  const from = join(root, "contracts");
  const waiting = globSync("interfaces/*.sol", { cwd: from });
  const seen = new Set<string>();
  for (let file = waiting.pop(); file !== undefined; file = waiting.pop()) {
    if (seen.has(file)) continue;
    seen.add(file);
    const text = readFileSync(join(from, file), "utf8");
    for (const [, path = ""] of text.matchAll(/^(?:import|\})[^"]*"([^"]+)";/gm)) {
      if (!path.startsWith(".")) throw new Error(`contracts/${file} imports ${path}, which the package does not carry`);
      waiting.push(join(dirname(file), path));
    }
    mkdirSync(join(target, dirname(file)), { recursive: true });
    writeFileSync(join(target, file), loosenPragma(text));
  }
  const mock = readFileSync(join(root, MOCK.source), "utf8").replaceAll('"../../../contracts/', '"../');
  mkdirSync(join(target, dirname(MOCK.name)), { recursive: true });
  writeFileSync(join(target, MOCK.name), loosenPragma(mock));
}

/** Lets compilers of others take a source of the contracts: with a range in place of the one version. */
export function loosenPragma(text: string): string {
  if (text.split(PRAGMA.exact).length !== 2) throw new Error(`a source has not the one line ${PRAGMA.exact}`);
  return text.replace(PRAGMA.exact, PRAGMA.loose);
}

/**
 * Points references that TypeScript does not rewrite to what is packed: `new URL("./worker.ts", import.meta.url)` in JavaScript, and
 * relative imports in declarations.
 */
export function rewriteReferences(text: string): string {
  return text
    .replaceAll(/(new URL\(\s*["']\.{1,2}\/[^"']*?)\.(m?)ts(["'],\s*import\.meta\.url)/g, "$1.$2js$3")
    .replaceAll(/((?:from|import\()\s*["']\.{1,2}\/[^"']*?)(?<!\.d)\.(m?)tsx?(["'])/g, "$1.$2js$3");
}

/** The package.json that is published: exports name JavaScript and types, and what only the workspace needs is left out. */
export function packedManifest(manifest: Manifest): Record<string, unknown> {
  const { private: _, devDependencies: _dev, scripts: _scripts, exports, files = [], ...rest } = manifest;
  const compiled = (file: string): string => file.replace(/^\.\/src\//, "./dist/").replace(/\.(m?)tsx?$/, ".$1js");
  const types = (file: string): string => compiled(file).replace(/\.(m?)js$/, ".d.$1ts");
  const condition = (file: string): Record<string, string> | string =>
    /\.m?tsx?$/.test(file) ? { types: types(file), default: compiled(file) } : compiled(file);
  // Without exports every file may be named, as compilers of Solidity do.
  if (exports === undefined) return { ...rest, files };
  const entries = Object.entries(exports).map(([subpath, target]) => {
    if (typeof target === "string") return [subpath, condition(target)];
    return [subpath, Object.fromEntries(Object.entries(target).map(([key, file]) => [key, condition(file)]))];
  });
  const published = Object.fromEntries([...entries, ["./package.json", "./package.json"]]);
  return { ...rest, exports: published, files: [...new Set([...files, "dist"])] };
}

function defaultReadme({ name, description, engines, license, exports = {} }: Manifest): string {
  const entries = Object.keys(exports).map((subpath) => `- \`${join(name, subpath)}\``);
  return `# ${name}

${description}.

Part of Quorate, an escrow marketplace for trustless distributed computing. Entry points:

${entries.join("\n")}

Node ${engines?.node}. Licence: ${license}.
`;
}

if (isMain(import.meta.url)) {
  const usage = `usage: npm run build -- [--out <folder>] [--deb] [package…]

Packs the command line (quorate) and the packages that programs import (all, or those named) as tarballs, into dist/ unless told. --deb adds a Debian package of the command line.`;
  const options = { out: { type: "string", default: join(root, "dist") }, deb: { type: "boolean" } } as const;
  const { out, deb, positionals } = readOptions(usage, options);
  for (const { name, tarball, bytes } of await packPackages(out, positionals.length > 0 ? positionals : undefined)) {
    console.log(`${name.padEnd(20)} ${(bytes / 1024).toFixed(1).padStart(8)} KiB  ${relative(process.cwd(), tarball)}`);
    if (deb && name === COMMAND)
      process.exitCode = spawnSync(join(root, "packaging/build-deb.sh"), [tarball], { stdio: "inherit" }).status ?? 1;
  }
}
