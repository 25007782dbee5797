import { existsSync, readFileSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, resolve } from "node:path";

const COMMENT_LINE = /^[ \t]*(\/\/|\/?\*).*/gm;
/** Captures the package's name in an import of `name`, `name/file` or `@scope/name`. */
const PACKAGE_IMPORT = /\b(?:from|import|require)\s*\(?\s*["']((?:@[\w.-]+\/)?\w[\w.-]*)(?:\/[^"'\n]*)?["']/g;

/** Whether a file is TypeScript, `.cjs`, or JavaScript that imports an installed npm package. */
export function needsBundling(path: string, runtime: string | undefined): boolean {
  if ((runtime ?? "js") !== "js") return false;
  if (!/\.[cm]?[jt]s$/.test(path) || statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return false;
  if (path.endsWith("ts")) return true;
  // With `--runtime js`, a `.cjs` file can run as it is.
  if (path.endsWith(".cjs") && runtime === undefined) return true;

  const code = readFileSync(path, "utf8").replace(COMMENT_LINE, "");
  const names = new Set(Array.from(code.matchAll(PACKAGE_IMPORT), ([, name = ""]) => name));
  return [...names].some((name) => !isBuiltin(name) && isInstalled(name, dirname(resolve(path))));
}

function isInstalled(name: string, folder: string): boolean {
  if (existsSync(join(folder, "node_modules", name))) return true;
  return folder !== dirname(folder) && isInstalled(name, dirname(folder));
}
