// Turns a package's TypeScript into what users install: JavaScript and declarations, file by file. It needs no type
// checker, because every export has an explicit type.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { build } from "rolldown";
import { transformSync } from "rolldown/utils";
import { isTestFile } from "./files.ts";
import { type Manifest, readManifest, root } from "./workspace.ts";

/** For pages without a bundler: one file, named in the package's `files`. */
const PAGE_SCRIPTS: Readonly<Record<string, { readonly entry: string; readonly file: string }>> = {
  "receipt-check": { entry: "src/script.ts", file: "quorate-receipt.js" },
  sdk: { entry: "src/verify/element/script.ts", file: "quorate-result.js" },
};

/** Sorted paths of the files below a folder, with forward slashes on every platform. */
export function listFiles(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => statSync(join(folder, file)).isFile())
    .map((file) => file.replaceAll(sep, "/"))
    .sort();
}

/** Writes files below a folder, and creates their folders. */
export function writeFiles(folder: string, files: Iterable<readonly [path: string, text: string]>): void {
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** Compiles the `src` folder of a package. Returns the files by their paths in the package, such as `dist/index.js`. */
export function compilePackage(folder: string): ReadonlyMap<string, string> {
  const compiled = new Map<string, string>();
  for (const file of listFiles(join(folder, "src")).filter((each) => !isTestFile(each))) {
    const path = join(folder, "src", file);
    const source = readFileSync(path, "utf8");
    if (!/(?<!\.d)\.ts$/.test(file)) {
      compiled.set(`dist/${file}`, source);
      continue;
    }
    const { code, declaration, errors, helpersUsed } = transformSync(path, source, {
      tsconfig: false,
      sourceType: "module",
      typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: "rewrite", declaration: {} },
      target: "node26",
    });
    if (errors.length > 0) throw new Error(`${path} can't be compiled:\n${errors.join("\n")}`);
    if (Object.keys(helpersUsed).length > 0) throw new Error(`${path} uses syntax that Node 26 lacks`);
    const script = rewriteReferences(code);
    const left = /(?:from|import\(?|new URL\()\s*["'](\.[^"']*\.m?ts)["']/.exec(script)?.[1];
    if (left !== undefined) throw new Error(`${path} still refers to ${left}, which is not packed`);
    compiled.set(`dist/${file.replace(/ts$/, "js")}`, script);
    compiled.set(`dist/${file.replace(/ts$/, "d.ts")}`, rewriteReferences(declaration ?? ""));
  }
  return compiled;
}

/**
 * Points references that the compiler doesn't rewrite to what is packed: `new URL("./worker.ts", import.meta.url)` in
 * JavaScript, and relative imports in declarations.
 */
export function rewriteReferences(text: string): string {
  return text
    .replaceAll(/(new URL\(\s*["']\.{1,2}\/[^"']*?)\.(m?)ts(["'],\s*import\.meta\.url)/g, "$1.$2js$3")
    .replaceAll(/((?:from|import\()\s*["']\.{1,2}\/[^"']*?)(?<!\.d)\.(m?)tsx?(["'])/g, "$1.$2js$3");
}

/** The entry of `exports` for a source file, with `./src/` replaced by the folder of its compiled files. */
export function compiledEntry(file: string, dist = "./dist/"): Record<string, string> | string {
  const script = file.replace(/^\.\/src\//, dist).replace(/\.(m?)tsx?$/, ".$1js");
  return /\.m?tsx?$/.test(file) ? { types: script.replace(/\.(m?)js$/, ".d.$1ts"), default: script } : script;
}

/** A package's `imports`, with compiled files for each condition. Empty if it has none. */
export function compileImports({ imports }: Manifest): { readonly imports?: object } {
  if (imports === undefined) return {};

  const entries = Object.entries(imports).map(([name, conditions]) => {
    const compiled = Object.entries(conditions).map(([condition, file]) => [condition, compiledEntry(file)]);
    return [name, Object.fromEntries(compiled)];
  });
  return { imports: Object.fromEntries(entries) };
}

/** Writes a package's license into its packed folder, and its script for pages without a bundler if it has one. */
export async function addLicenseAndScript(name: string, target: string): Promise<void> {
  const source = join(root, "packages", name);
  const hasOwnLicense = readdirSync(source).includes("LICENSE");
  const { license } = readManifest(source);
  if (!hasOwnLicense && license !== "MIT")
    throw new Error(`packages/${name} is under ${license} and has no LICENSE file`);
  copyFileSync(join(hasOwnLicense ? source : root, "LICENSE"), join(target, "LICENSE"));
  const script = PAGE_SCRIPTS[name];
  if (script === undefined) return;
  await build({
    cwd: root,
    input: join(source, script.entry),
    // A page that only checks certificates runs no programs.
    external: ["@quorate/sandbox", "@quorate/sandbox/internal"],
    platform: "browser",
    transform: { target: "es2022" },
    logLevel: "silent",
    output: { file: join(target, script.file), format: "iife", minify: true, codeSplitting: false },
  });
}
