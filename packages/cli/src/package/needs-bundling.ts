import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, parse, resolve } from "node:path";
import { stripComments } from "@quorate/core/internal";
import { expandData, parseNamedFile } from "@quorate/sdk/internal/node";
import { isBuiltin } from "./node-builtins.ts";
import type { PackageOptions } from "./package-options.ts";

const COMMENT_LINE = /^[ \t]*(\/\/|\/?\*).*/gm;
/** Captures the package's name in an import of `name`, `name/file` or `@scope/name`. */
const PACKAGE_IMPORT = /\b(?:from|import|require)\s*\(?\s*["']((?:@[\w.-]+\/)?\w[\w.-]*)(?:\/[^"'\n]*)?["']/g;

const SPECIFIER = /^["'][\w@./:-]+["']$/;
const STATIC_IMPORT = /(?:^|;)[ \t]*(?:import|export)\b(?:[\w$\s,*{}]*\bfrom)?\s*["']([^"']+)["']/gm;
/** A statement that starts with `require`, or assigns it. An indented one may belong to an `if`. */
const PLAIN_REQUIRE = /(?:^|; *)(?:(?:(?:const|let|var)\b\s*)?[\w$.{}]+\s*=\s*)?require\(\s*["']([^"']+)["']\s*\)/gm;
const ENDINGS = ["", ".js", ".cjs", "/index.js"];

/**
 * Whether a file is TypeScript, `.cjs`, or JavaScript that imports an installed npm package. A script that could run
 * without a bundle has to keep its package, so an import in its local modules only counts if it always happens.
 */
export function needsBundling(path: string, { runtime, data = [] }: Pick<PackageOptions, "runtime" | "data">): boolean {
  if ((runtime ?? "js") !== "js") return false;
  if (!/\.[cm]?[jt]s$/.test(path) || statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return false;
  if (path.endsWith("ts")) return true;
  // With `--runtime js`, a `.cjs` file can run as it is.
  if (path.endsWith(".cjs") && runtime === undefined) return true;

  const code = readFileSync(path, "utf8").replace(COMMENT_LINE, "");
  const names = new Set(Array.from(code.matchAll(PACKAGE_IMPORT), ([, name = ""]) => name));
  if ([...names].some((name) => !isBuiltin(name) && isInstalled(name, dirname(resolve(path))))) return true;

  return alwaysLoadsPackage(resolve(path), data);
}

function alwaysLoadsPackage(entry: string, data: readonly string[]): boolean {
  const sent = data.flatMap(expandData).map(parseNamedFile);
  // As in `--data helper.js=sandbox/helper.js`.
  const isReplaced = (specifier: string, local?: string): boolean => {
    const namesakes = sent.filter(({ name }) => parse(name).name === parse(local ?? specifier).name);
    return (
      namesakes.some(({ name }) => /(^[^.]*|\.[cm]?js)$/.test(name)) &&
      !namesakes.some(({ path }) => resolve(path) === local)
    );
  };

  const modules = new Set([entry]);
  for (const file of modules) {
    for (const specifier of listCertainImports(readFileSync(file, "utf8"))) {
      const name = /^(@[\w.-]+\/)?\w[\w.-]*/.exec(specifier)?.[0];
      const isPackage = name !== undefined && !isBuiltin(specifier) && isInstalled(name, dirname(file));
      if (isPackage && !isReplaced(specifier)) return true;

      const local = specifier.startsWith(".") ? findModule(resolve(dirname(file), specifier)) : undefined;
      if (local !== undefined && !isReplaced(specifier, local)) modules.add(local);
    }
  }
  return false;
}

function listCertainImports(source: string): readonly string[] {
  const code = stripComments(source, "js", (literal) => (SPECIFIER.test(literal) ? literal : '""'));
  const [certain = ""] = code.split(/\b(?:exit\(|(?:return|throw|if|else)\b)/, 1);

  const matches = [...code.matchAll(STATIC_IMPORT), ...emptyBlocks(certain).matchAll(PLAIN_REQUIRE)];
  return matches.map(([, specifier = ""]) => specifier);
}

function emptyBlocks(code: string): string {
  let depth = 0;
  return code.replaceAll(/[{}]|[^{}]+/g, (part) => {
    if (part === "}") depth -= 1;
    const kept = depth === 0 ? part : "";
    if (part === "{") depth += 1;
    return kept;
  });
}

function findModule(base: string): string | undefined {
  return ENDINGS.map((ending) => resolve(base + ending)).find(
    (path) => /\.[cm]?[jt]s$/.test(path) && existsSync(path) && statSync(path).isFile(),
  );
}

function isInstalled(name: string, folder: string): boolean {
  if (existsSync(join(folder, "node_modules", name))) return true;
  return folder !== dirname(folder) && isInstalled(name, dirname(folder));
}
