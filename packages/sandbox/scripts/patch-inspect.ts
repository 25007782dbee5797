import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

/** Replacements in the minified source. */
const PATCHES: readonly (readonly [before: string, after: string])[] = [
  // QuickJS has no Atomics.
  ['["Atomics",', "["],
  // Reading the global would compile the whole URL parser.
  ["t.exports=URL", "t.exports=class{}"],
  // QuickJS's stack traces lack the error's name and message, which `M` returns.
  ['if("string"==typeof n)return n;', 'if("string"==typeof n)return n.startsWith("    at ")?M(e)+"\\n"+n.trimEnd():n;'],
];

/** Returns the source of Node's `util.inspect` as a CommonJS module that runs in QuickJS. */
export function patchInspect(): string {
  let source = readFileSync(createRequire(import.meta.url).resolve("node-inspect-extracted"), "utf8");
  for (const [before, after] of PATCHES) {
    if (source.split(before).length !== 2) throw new Error(`node-inspect-extracted must contain ${before} once.`);
    source = source.replace(before, after);
  }
  return source;
}
