// Loading the parser takes a launcher longer than most scripts run. So a module of the usual form is compiled without
// it: imports at the top, and at most a default export. The engine's own parser confirms that form.
import type { Bindings } from "../types.ts";

/** A module as a launcher runs it. */
export type SimpleModule = { readonly code: string; readonly bindings: Bindings | undefined };

const GAP = String.raw`(?:\s|//.*(?!.)|/\*(?:[^*]|\*(?!/))*\*/)*`;
const NAME = String.raw`[A-Za-z_$][\w$]*`;
const SPECIFIER = String.raw`(?:"([^"\\\n]*)"|'([^'\\\n]*)')`;
const CLAUSE = String.raw`(?:(${NAME})\s*,?\s*)?(?:\*\s*as\s+(${NAME})|\{([\w$\s,]*)\})?`;
const IMPORT = new RegExp(String.raw`${GAP}import\s+(?:${CLAUSE}\s*\bfrom\s*)?${SPECIFIER}[ \t]*(?:;|(?=\r?\n))`, "y");
const EXPORT = new RegExp(
  String.raw`^export default (?:(async )?function\b( *\*? *)(${NAME})?|(?!class\b|async\s+function|/))`,
  "m",
);
const DEFAULT = "__quorate_default";

/** Undefined for any other form, and for a syntax error. */
export function compileSimple(file: string, source: string): SimpleModule | undefined {
  const text = source.replace(/^\ufeff/, "").replace(/^#!/, "//");
  const { requests, imports, end } = readImports(text);
  const rest = text.slice(end);
  // The engine accepts `import()` in a function, and refuses every other import there.
  if (/\bimport\s*[(/]/.test(rest)) return undefined;

  const isCommonJs = end === 0 && !file.endsWith(".mjs") && isValid(rest);
  if (isCommonJs) return { code: rest, bindings: undefined };
  if (file.endsWith(".cjs")) return undefined;

  // A module that is valid as it is has no export, whatever its strings say.
  const isAsync = /\bawait\b/.test(rest);
  const start = `return ${isAsync ? "async function" : "function*"}(){"use strict";`;
  const { body, local } = isValid(`${start}${rest}\n}`) ? { body: rest, local: undefined } : removeExport(rest);

  const variables = [...imports.keys()];
  const code = [
    start,
    variables.length === 0 ? "" : `let ${variables};`,
    `__quorate.bind([${variables.map((name) => `(__quorate_value)=>{${name}=__quorate_value}`)}],[${local ? `()=>${local}` : ""}]);`,
    isAsync ? "" : "yield;",
    text.slice(0, end).replaceAll(/[^\n]/g, ""),
    `${body}\n;__quorate.update([${local ? 0 : ""}])}`,
  ].join("");
  if (!isValid(code)) return undefined;

  const exports = local === undefined ? [] : [["default", 0] as const];
  return { code, bindings: { requests, imports: [...imports.values()], exports, reexports: [], stars: [], isAsync } };
}

/** Nothing comes before these, so they can't be part of a string. */
function readImports(text: string) {
  const requests: string[] = [];
  const imports = new Map<string, readonly [request: number, name: string]>();

  let end = 0;
  for (IMPORT.lastIndex = 0; ; end = IMPORT.lastIndex) {
    const [found, main, namespace, list = "", double, single] = IMPORT.exec(text) ?? [];
    if (found === undefined) return { requests, imports, end };

    const request = requests.push((double ?? single) as string) - 1;
    if (main !== undefined) imports.set(main, [request, "default"]);
    if (namespace !== undefined) imports.set(namespace, [request, "*"]);
    for (const item of list.split(",").filter((each) => each.trim() !== "")) {
      const [name = "", , local = name] = item.trim().split(/\s+/);
      imports.set(local, [request, name]);
    }
  }
}

/** If this changes a string instead, the real export is still there, and the result isn't valid. */
function removeExport(text: string): { readonly body: string; readonly local: string } {
  let local = DEFAULT;
  const body = text.replace(EXPORT, (_, async = "", star?: string, name = DEFAULT) => {
    if (star === undefined) return `;let ${DEFAULT} = `;
    local = name;
    return `;${async}function${star} ${name}`;
  });
  return { body, local };
}

function isValid(body: string): boolean {
  try {
    new Function(body);
    return true;
  } catch {
    return false;
  }
}
