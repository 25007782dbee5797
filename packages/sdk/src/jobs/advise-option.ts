import { ownFiles, type Package } from "@quorate/core/internal";
import { getLanguage } from "./wrong-results/script.ts";
import type { SpellOption } from "./wrong-results/types.ts";

const NO_INPUT = /\bEOFError: EOF when reading a line|end of file reached \(EOFError\)/;
/** A usage message, or a traceback that ends at `sys.argv`. */
const NO_ARGUMENTS = /^usage: |\bargv\b.*\n([ ~^]*\n)?(IndexError|ValueError: not enough values)/im;
const NO_VARIABLE =
  /\benviron\[.*\n(?:[ ~^]*\n)?(?:.*<frozen os>.*\n)?KeyError: '(\w+)'|key not found: "([A-Z][A-Z\d_]*)"/;
const NOT_UTF8 = /UnicodeDecodeError: 'utf-8'|[Ii]nvalid byte sequence in UTF-8/;
const NO_TABLE = /\bno such table: /;
const REPEATED_NAME = /\bsay twice=add to add up their tickets\.\s*$/;
const WORKBOOK = /\.(xlsx|ods)$/i;

/** A sentence with the option that gives a failed program what its error says it lacks. */
export function adviseOption(pkg: Package, diagnostics: string, spell: SpellOption): string | undefined {
  if (NO_INPUT.test(diagnostics))
    return pkg.manifest.stdin === undefined
      ? `It reads standard input, and nobody can type there. Put the answers in a file, and name it with ${spell("stdin")}.`
      : `It reads more lines than ${spell("stdin")} gives it.`;

  const [, inPython, variable = inPython] = NO_VARIABLE.exec(diagnostics) ?? [];
  if (variable !== undefined)
    return `It doesn't get your shell's variables. Unless it's a secret, add ${spell("env", `${variable}=VALUE`)}.`;

  if (REPEATED_NAME.test(diagnostics))
    return `If each row is a purchase, add up each buyer's rows with ${spell("settings", "twice=add")}.`;
  if (NO_ARGUMENTS.test(diagnostics)) return `Pass each of its arguments with ${spell("args")}.`;
  if (NOT_UTF8.test(diagnostics))
    return `A file isn't UTF-8 text. Save it as UTF-8, or name its encoding, such as ${spell("encoding", "windows-1252")}.`;

  const language = getLanguage(pkg);
  const workbook = ownFiles(pkg).find((name) => WORKBOOK.test(name));
  if (workbook !== undefined && language !== "python" && language !== "javascript")
    return `It gets the workbook ${workbook} as it is. To give it one sheet as CSV, add ${spell("sheet", "NAME")}.`;
  if (language === "sqlite" && NO_TABLE.test(diagnostics))
    return `Each CSV file that you send with ${spell("data")} is a table, named after the file.`;
  return undefined;
}
