import { existsSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { type Package, stripComments } from "@quorate/core/internal";
import { listAncestors } from "../../load/project/disk.ts";
import { findEnvironment } from "../../load/project/python/environment.ts";
import { mayBeSecret } from "../../load/secrets.ts";
import { SOURCE_SPELLING } from "../../load/spelling.ts";
import type { OptionSpelling } from "../../load/types.ts";
import { canBeProject, type LocalLayout } from "./local-sources.ts";

/** By the bytes of a script, which stay the same object when its package gets other limits or tasks. */
const layouts = new WeakMap<Uint8Array, LocalLayout>();

/** Lets {@link adviseProject} look beside a package's script. */
export function rememberLayout({ files }: Package, layout: LocalLayout): void {
  const script = files.get(layout.program);
  if (script !== undefined && canBeProject(layout.program)) layouts.set(script, layout);
}

/** The file that a program's error says it couldn't open. */
export function findMissingFile(diagnostics: string): string | undefined {
  return /no such file(?: or directory)?(?::|, \w+) '?([^'\n]+)/i.exec(diagnostics)?.[1];
}

/** Explains a local script's failure, if running it as a project would cure that. */
export function adviseProject(
  { files }: Package,
  diagnostics: string,
  spelling: OptionSpelling = SOURCE_SPELLING,
): string | undefined {
  const layout = [...files.values()].map((bytes) => layouts.get(bytes)).find(Boolean);
  const script = layout?.paths.get(layout.program);
  if (layout === undefined || script === undefined) return undefined;

  const cause =
    explainImport(diagnostics, dirname(script), layout.root) ??
    explainFile(diagnostics, dirname(script), layout.root) ??
    explainVariable(diagnostics, new TextDecoder().decode(files.get(layout.program)), layout.isBundle);
  return cause && `${cause} use the ${spelling.option("project")} option in the project's folder.`;
}

function explainImport(diagnostics: string, folder: string, root: string): string | undefined {
  if (/^ImportError: attempted relative import/m.test(diagnostics))
    return "It runs as a single script, so relative imports fail. To run it as part of its package,";

  const [, python] = /^ModuleNotFoundError: No module named '(\w+)/m.exec(diagnostics) ?? [];
  const [, node] = /(?:Cannot find module '|There is no module ")([^'"\n]+)/.exec(diagnostics) ?? [];
  const name = python ?? node;
  if (name === undefined || mayBeSecret(name)) return undefined;

  const endings = python === undefined ? ["", ".js", ".cjs", ".json"] : ["", ".py"];
  const isIn = (place: string): boolean => endings.some((ending) => existsSync(join(place, name + ending)));
  if ([folder, root].some(isIn))
    return `${name} is in your project, but the program doesn't find it. To send what the script imports,`;

  const installed =
    python === undefined
      ? listAncestors(folder).map((above) => join(above, "node_modules"))
      : [findEnvironment({ cwd: root, top: root })?.sitePackages ?? []].flat();
  if (!installed.some(isIn)) return undefined;
  return `${name} is installed in your project, but the program doesn't get it. Unless it needs compiled code or a network,`;
}

function explainFile(diagnostics: string, folder: string, root: string): string | undefined {
  const missing = findMissingFile(diagnostics);
  if (missing === undefined || folder === root) return undefined;

  const name = posix.normalize(missing).replace(/^\//, "");
  if (mayBeSecret(name) || !existsSync(join(folder, name)) || existsSync(join(root, name))) return undefined;
  return `${name} is beside the script, which runs in / without its folder. Send the file as data, and`;
}

function explainVariable(diagnostics: string, source: string, isBundle: boolean): string | undefined {
  const [, name] = /^Uncaught ReferenceError: '?([\w$]+)'? is not defined/m.exec(diagnostics) ?? [];
  if (name === undefined) return undefined;

  const code = stripComments(source, "js", () => '""');
  const isModule = isBundle ? !code.includes("__commonJS") : /^(import|export)\b(?! *\()/m.test(code);
  const assignment = new RegExp(String.raw`(?<![\w$.])${name.replaceAll("$", "\\$")}(\s*=(?![=>])| (in|of) )`);
  if (isModule || !assignment.test(code)) return undefined;
  return `Scripts run in strict mode, so ${name} has to be declared. To run CommonJS as Node does,`;
}
