import type { Package } from "@quorate/core/internal";
import { importRuntimes } from "./import-runtimes.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { LoadedProgram, OptionSpelling } from "./types.ts";

/** Extensions of files that programs read as text. */
export const TEXT: RegExp = /\.(csv|tsv|txt|jsonl?|xml|md|html?|ya?ml)$/i;
/** Extensions of workbooks. */
export const WORKBOOK: RegExp = /\.(xlsx|ods)$/i;

/** Lists what behaves differently in the sandbox than outside it, as far as the installed packages can tell. */
export async function findSandboxWarnings(pkg: LoadedProgram): Promise<readonly string[]> {
  return (await importRuntimes())?.findScriptWarnings(pkg) ?? [];
}

/**
 * Warns about parameters that an SQL script uses but isn't given, which SQLite silently treats as NULL.
 *
 * @param pkg A single run's package. Tasks bring their own values.
 */
export function findUnsetValues(
  { manifest: { program, args }, files }: Package,
  { option }: OptionSpelling = SOURCE_SPELLING,
): readonly string[] {
  if (!program.startsWith("sqlite-")) return [];
  const [script = "", ...values] = args;
  const text = new TextDecoder().decode(files.get(script));
  if (/^\.param/m.test(text)) return [];
  // Strings, quoted names, comments and dot commands contain no parameters.
  const code = text.replaceAll(/'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?\*\/|^[.#].*/gm, " ");
  return [...new Set(code.match(/(?<=:)[\p{L}\d_]+/gu))]
    .filter((name) => !values.some((value) => value.startsWith(`${name}=`)))
    .map((name) => `:${name} has no value, so SQL takes it for NULL. Add ${option("args", `${name}=VALUE`)}.`);
}
