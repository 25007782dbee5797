import { existsSync } from "node:fs";
import { normalize, relative } from "node:path";
import { isSafeFileName, isSpacedFileName, type Package, shellWord } from "@quorate/core/internal";
import { isFolder, toPackageName } from "@quorate/core/internal/node";
import { explainScriptError } from "@quorate/runtimes/internal";
import { readProject } from "@quorate/sandbox/internal/project";
import { adviseProject, findMissingFile, mayBeSecret, nameInPackage } from "@quorate/sdk/internal/node";
import { FLAG_SPELLING } from "./package-options.ts";

/** Alternatives to well-known Python modules whose wheels wouldn't work. */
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
  const cause = explainCause(pkg, diagnostics);
  return `${cause}${explainStackOverflow(diagnostics)} It said:\n${shown}`;
}

/** Names the interpreter's versions after a space, if they may be the cause. */
export function explainVersions(pkg: Package, diagnostics: string): string {
  const sentence = explainScriptError(pkg, diagnostics);
  return sentence === undefined ? "" : ` ${sentence}`;
}

function explainCause(pkg: Package, diagnostics: string): string {
  const [, module] = /^ModuleNotFoundError: No module named '(\w+)/m.exec(diagnostics) ?? [];
  const versions = explainVersions(pkg, diagnostics);
  // A project's loader explains what is missing.
  if (readProject(pkg) !== undefined) return `${findAlternative(module) ?? ""}${versions}`;

  const own = module === undefined ? undefined : findOwnModule(module);
  const alternative = own === undefined ? findAlternative(module) : undefined;
  if (alternative !== undefined) return `${alternative}${versions}`;

  const project = adviseProject(pkg, diagnostics, FLAG_SPELLING);
  if (project !== undefined) return ` ${project}${own === undefined ? "" : ` Or add --data ${own}.`}`;

  const missing = module === undefined ? explainMissingFile(diagnostics) : explainMissingModule(module, diagnostics);
  return `${missing}${versions}`;
}

function explainStackOverflow(diagnostics: string): string {
  if (diagnostics.includes("InternalError: stack overflow"))
    return " Below 256 MiB of --memory, JavaScript has less stack.";
  // Ruby fails this way at a few hundred levels.
  return diagnostics.trim() === "unreachable" ? " Its calls or data may be nested too deeply." : "";
}

/** Detects a file that the program couldn't find, and that exists locally but was left out of the command. */
function explainMissingFile(diagnostics: string): string {
  const name = findMissingFile(diagnostics);
  if (name === undefined || !existsSync(name)) return "";
  if (mayBeSecret(relative(".", name))) return explainSecret(name);

  const inside = toPackageName(normalize(name));
  const there = nameInPackage(inside);
  if (isSpacedFileName(inside))
    return ` The program doesn't get "${name}". Send it with --data ${shellWord(inside.includes("/") ? `${inside}=${name}` : name)}.`;
  if (there !== inside && isSafeFileName(there))
    return (
      ` A program can't get a file called "${name}". ` +
      `Let it open ${there}, and name it with --data ${shellWord(`${there}=${name}`)}.`
    );
  // Passing just the file would drop its folder from the path.
  const data = inside.includes("/") && isSafeFileName(inside) ? `${inside}=${inside}` : name;
  return ` ${name} is on your computer, but the program doesn't get it. Add --data ${shellWord(data)}.`;
}

function explainSecret(name: string): string {
  return ` The program doesn't get ${name}, which may hold secrets. Providers can read a job's files, so make it work without that one.`;
}

function findAlternative(module: string | undefined): string | undefined {
  const instead = ALTERNATIVES.find(([names]) => names.split(" ").some((name) => name === module))?.[1];
  return instead && ` ${module} can't run at providers. ${instead}`;
}

function findOwnModule(name: string): string | undefined {
  if (existsSync(`${name}.py`)) return `${name}.py`;
  return isFolder(name) ? name : undefined;
}

/** Says how to include a Python module that providers don't have. */
function explainMissingModule(name: string, diagnostics: string): string {
  const own = findOwnModule(name);
  if (own !== undefined && mayBeSecret(own)) return explainSecret(own);
  if (own !== undefined) return ` ${own} is on your computer, but the program doesn't get it. Add --data ${own}.`;

  if (name === "openpyxl")
    return " To read or write workbooks, run `pip download -d wheels openpyxl`, then add --data wheels/*.whl.";
  // The interpreter already gave advice.
  if (/^(This part of the standard library|\w+ is only loaded for scripts)/m.test(diagnostics)) return "";
  return (
    ` Providers don't have the module ${name}. If it's written in Python alone, it can come along: run \`pip ` +
    "download -d wheels NAME` with the name you install it by, then add --data wheels/*.whl. " +
    "Modules with parts in C don't run here, and those that need a network find none."
  );
}
