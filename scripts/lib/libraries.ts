// The libraries inside the package `quorate`: what is `@quorate/sdk/node` on its own is `quorate/sdk/node` there.
// See docs/decisions/clients.md (0070).
import { cpSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, posix, relative } from "node:path";
import { addLicenseAndScript, compiledEntry, compileImports, compilePackage, writeFiles } from "./emit.ts";
import { collectInterfaces } from "./interfaces.ts";
import { entriesOf, isInternal, readManifest, root } from "./workspace.ts";

/** The SDK with everything it needs for jobs, certificates and receipts. All MIT. */
export const SDK_LIBRARIES: readonly string[] = [
  "abi",
  "chain",
  "core",
  "postgres",
  "programs",
  "receipt-check",
  "sandbox",
  "sdk",
  "tables",
  "wire",
];
/** With the interpreters and the prover, whose large files the command line brings anyway. */
export const ALL_LIBRARIES: readonly string[] = [...SDK_LIBRARIES, "proofs", "runtimes"];

/** The files that the manual names by their path. */
const FILE_EXPORTS = [
  "./contracts/*",
  "./packages/proofs/artifacts/*",
  "./packages/receipt-check/quorate-receipt.js",
  "./packages/sdk/quorate-result.js",
  "./package.json",
];
/** What is under the GPL in the SDK's libraries, or imports GPL code. A package without `proofs` leaves it out. */
const GPL_ENTRIES = ["./abi/artifacts", "./sdk/queries"];
const GPL_FILE = /^dist\/(gpl-)?artifacts\.|^LICENSE\.GPL/;
/** `connect` imports the checks on demand. Without `proofs`, a bundler couldn't resolve what they import. */
const NO_CHECKS = 'throw Object.assign(new Error("@quorate/proofs is missing"), { code: "ERR_MODULE_NOT_FOUND" });\n';
/**
 * The user's own viem is a peer. Only the prover's process uses the others, and that is bundled with the command line.
 */
const NOT_COPIED = /^(@quorate\/.*|viem|snarkjs|circom_runtime|ffjavascript)$/;
/** Files of a dependency that neither Node, a bundler nor a type checker reads. Licenses and notices stay. */
const UNUSED_FILE = /\.map$|\.test\.js$|(?<!\.d)\.[cm]?ts$|^(?!.*(licen[cs]e|copying|notice)).*\.md$/i;
/**
 * Nested packages are copied by themselves. Nothing imports zod's copy of its version 3, fflate's script for a CDN
 * or acorn's CommonJS build, and zod's entry points all take their types from its `.d.cts` files.
 */
const UNUSED_PATH =
  /[\\/](node_modules|zod[\\/]v3|fflate[\\/]umd|acorn[\\/]dist[\\/]acorn\.js|node_modules[\\/]zod[\\/].*\.d\.ts)$/;
/** The libraries are ES modules, so their imports never resolve to these CommonJS builds or scripts for a CDN. */
const UNUSED_BUILD =
  /node_modules[\\/](zod[\\/].*\.cjs|@hpke[\\/][^\\/]+[\\/]script|fflate[\\/]lib[\\/].*\.cjs|.*[\\/]dist[\\/]index\.min\.js)$/;
/** The dependencies that the libraries' declarations lead to. No other one's declarations are copied. */
const TYPED =
  /^(@hpke\/.*|acorn|get-tsconfig|idb|jsonc-parser|multiformats|pg.*|.*quickjs-(emscripten-core|ffi-types)|zod)$/;
const DECLARATION = /\.d\.[cm]?ts$/;
/** Second copies of declarations, which an ES module's import doesn't resolve to. */
const DUPLICATE_TYPES = /(get-tsconfig[\\/].*\.d\.cts|quickjs-emscripten-core[\\/].*\.d\.mts)$/;
/** Only sucrase's command line and its `require` hook load these. */
const SUCRASE_TOOLS = ["commander", "mz", "pirates", "tinyglobby"];

/**
 * Adds libraries and the Solidity interfaces to the package in a folder, and names them in its package.json.
 *
 * @param adapt - Changes a compiled file of the named library.
 */
export async function addLibraries(
  target: string,
  names: readonly string[],
  adapt: (text: string, name: string) => string = (text) => text,
): Promise<void> {
  const hasGpl = names.includes("proofs");
  const entries = names.flatMap((name) =>
    entriesOf(readManifest(join(root, "packages", name))).map(({ subpath, file }) => ({
      subpath: `./${posix.join(name, subpath)}`,
      entry: compiledEntry(file, `./packages/${name}/dist/`) as { types: string; default: string },
    })),
  );
  const exported = entries
    .filter(({ subpath }) => !isInternal(subpath))
    .filter(({ subpath }) => hasGpl || !GPL_ENTRIES.includes(subpath));
  const scripts = new Map(entries.map(({ subpath, entry }) => [`@quorate/${subpath.slice(2)}`, entry.default]));
  for (const name of names) {
    const [source, folder] = [join(root, "packages", name), join(target, "packages", name)];
    const compiled = [...compilePackage(source)]
      .filter(([path]) => hasGpl || !GPL_FILE.test(path))
      // The command line's build has put bundled child processes there.
      .filter(([path]) => !existsSync(join(folder, path)))
      .map(([path, text]) => [path, adapt(linkImports(text, `packages/${name}/${path}`, scripts), name)] as const);
    writeFiles(folder, compiled);
    // Bundlers read `imports`, `sideEffects` and `browser` from the nearest package.json.
    const { exports: _, files = [], devDependencies: __, ...manifest } = readManifest(source);
    const packed = { ...manifest, ...compileImports(manifest) };
    writeFileSync(join(folder, "package.json"), `${JSON.stringify(packed, undefined, 2)}\n`);
    for (const file of files.filter((each) => (hasGpl && GPL_FILE.test(each)) || each === "programs"))
      cpSync(join(source, file), join(folder, file), { recursive: true });
    await addLicenseAndScript(name, folder);
  }
  if (!hasGpl) writeFileSync(join(target, "packages", "sdk", "dist", "queries", "checks", "index.js"), NO_CHECKS);
  copyDependencies(target, names);
  writeFiles(join(target, "contracts"), collectInterfaces());
  const manifest = readManifest(target);
  const exports = {
    ...Object.fromEntries(exported.map(({ subpath, entry }) => [subpath, entry])),
    ...Object.fromEntries(FILE_EXPORTS.map((path) => [path, path])),
  };
  const files = ["contracts", "packages", ...(manifest.files ?? []).filter((file) => !/^!?packages\//.test(file))];
  writeFileSync(join(target, "package.json"), `${JSON.stringify({ ...manifest, exports, files }, undefined, 2)}\n`);
}

/** Replaces imports of `@quorate/…` in a file with relative paths to the scripts of those entry points. */
function linkImports(text: string, path: string, scripts: ReadonlyMap<string, string>): string {
  return text.replaceAll(/(?<=(?:from |import |import\()")@quorate\/[\w/-]+(?=")/g, (specifier) => {
    const script = scripts.get(specifier);
    return script === undefined ? specifier : posix.relative(posix.dirname(path), script).replace(/^(?!\.)/, "./");
  });
}

/**
 * Copies the libraries' dependencies as the lockfile installed them, licenses included, to where only the libraries
 * find them.
 */
function copyDependencies(target: string, names: readonly string[]): void {
  const own = names.map((name) => join(root, "packages", name));
  const folders = new Set(own);
  // It's optional for node-postgres, but a bundler has to resolve it.
  folders.add(findInstalled("pg-cloudflare", root));
  for (const folder of folders)
    for (const name of Object.keys(readManifest(folder).dependencies ?? {}))
      if (!NOT_COPIED.test(name) && !(basename(folder) === "sucrase" && SUCRASE_TOOLS.includes(name)))
        folders.add(findInstalled(name, folder));
  for (const folder of [...folders].filter((each) => !own.includes(each))) {
    const path = relative(root, folder).replace(/^packages[\\/]/, "");
    const isTyped = TYPED.test(readManifest(folder).name);
    const filter = (file: string): boolean =>
      !UNUSED_FILE.test(basename(file)) &&
      (isTyped || !DECLARATION.test(file)) &&
      ![UNUSED_PATH, UNUSED_BUILD, DUPLICATE_TYPES].some((unused) => unused.test(file));
    cpSync(folder, join(target, "packages", path), { recursive: true, filter });
  }
  removeModuleBuild(join(target, "packages", "node_modules", "sucrase"));
}

/** Node loads sucrase's CommonJS build, and without a `module` field, so do bundlers. */
function removeModuleBuild(folder: string): void {
  rmSync(join(folder, "dist", "esm"), { recursive: true });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ ...readManifest(folder), module: undefined }));
}

/** The folder of a dependency, found as Node finds it. */
function findInstalled(name: string, from: string): string {
  const folder = join(from, "node_modules", name);
  if (existsSync(folder)) return folder;
  if (from === root) throw new Error(`${name} isn't installed`);
  return findInstalled(name, dirname(from));
}
