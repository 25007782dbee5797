import type { Package } from "@quorate/core/internal";
import { explainScriptError } from "@quorate/runtimes/internal";
import { adviseOption } from "@quorate/sdk/internal/node";
import { FLAG_SPELLING } from "./package-options.ts";

/** Alternatives to well-known Python modules that can't run. */
const ALTERNATIVES: readonly (readonly [names: string, advice: string])[] = [
  ["requests httpx aiohttp urllib3 boto3 _ssl", "There's no network. Download the data first, and add it with --data."],
  ["matplotlib seaborn", "Write the numbers to a CSV file. For a bar chart: quorate job preview chart --data FILE."],
  ["PIL cv2", "Write the numbers to a file, and draw the picture on your own computer."],
  [
    "scipy sklearn statsmodels torch tensorflow numba polars pyarrow",
    "It has compiled parts. Use numpy, pandas or statistics.",
  ],
  ["_multiprocessing _posixsubprocess", "A program is one process. To spread the work, use quorate job map."],
];

/** Formats a failed program's stderr, preceded by any advice. Returns an empty string if stderr is empty. */
export function withAdvice(pkg: Package, diagnostics: string): string {
  if (diagnostics === "") return "";

  // The interpreter's own advice on modules doesn't know which one is missing.
  const shown = diagnostics.replace(/\nThe standard library is here.*/g, "");
  const advice =
    findAlternative(diagnostics) ??
    explainStackOverflow(diagnostics) ??
    adviseOption(pkg, diagnostics, FLAG_SPELLING.option) ??
    explainScriptError(pkg, diagnostics);
  return `${advice === undefined ? "" : ` ${advice}`} It said:\n${shown}`;
}

/** Names the interpreter's versions after a space, if they may be the cause. */
export function explainVersions(pkg: Package, diagnostics: string): string {
  const sentence = explainScriptError(pkg, diagnostics);
  return sentence === undefined ? "" : ` ${sentence}`;
}

function findAlternative(diagnostics: string): string | undefined {
  const [, module] = /^ModuleNotFoundError: No module named '(\w+)/m.exec(diagnostics) ?? [];
  const instead = ALTERNATIVES.find(([names]) => names.split(" ").some((name) => name === module))?.[1];
  return instead && `${module} can't run at providers. ${instead}`;
}

function explainStackOverflow(diagnostics: string): string | undefined {
  if (diagnostics.includes("InternalError: stack overflow"))
    return "Below 256 MiB of --memory, JavaScript has less stack.";
  // Ruby fails this way at a few hundred levels.
  return diagnostics.trim() === "unreachable" ? "Its calls or data may be nested too deeply." : undefined;
}
