import type { Package } from "@quorate/core";
import { findHeaderWarnings } from "./python/header.ts";
import { readPythonScript } from "./python/script.ts";
import { DEFAULT_PYTHON } from "./python/versions.ts";
import { NO_PLOTS } from "./python/wording.ts";

const PLOT_IMPORT = /^[ \t]*(import|from) .*\b(matplotlib|seaborn|pylab)\b/m;
const PLOT_CALL = /\.(plot(\.\w+)?|hist|boxplot)\(/;

/**
 * Finds what a Python script would get wrong without an error. The package's program may be the script or its
 * interpreter.
 */
export function findPythonWarnings(pkg: Package): string[] {
  const script = readPythonScript(pkg);
  if (script === undefined) return [];

  const { env } = pkg.manifest;
  const { code: text, fileNames: names } = script;
  const warnings = [...findHeaderWarnings(script)];
  if (PLOT_IMPORT.test(text) || (script.hasPandas && PLOT_CALL.test(text))) warnings.push(NO_PLOTS);
  if (script.hasPandas) {
    for (const name of names.filter((each) => /(^|\/)(numpy|pandas)-[^/]*\.whl$/.test(each)))
      warnings.push(`${name} isn't used: scripts get the built-in numpy and pandas. Leave it out.`);
  }
  if (script.python === DEFAULT_PYTHON && /\bsys\.maxsize\b|\bfrom sys import .*\bmaxsize\b/.test(text))
    warnings.push(
      "sys.maxsize is only 2,147,483,647 in Python 3.11 here. If it stands for a very large number, use math.inf or 2**63 - 1.",
    );
  if (/["']localtime\\?["']/.test(text) && /\bsqlite3\b/.test(text) && (env.TZ !== undefined || /\bTZ\b/.test(text)))
    warnings.push("SQLite's 'localtime' ignores TZ here, and is always UTC. Convert times with zoneinfo instead.");
  if (text.includes("\0"))
    warnings.push("A script seems to be saved as UTF-16, which Python can't read. Save it as UTF-8.");
  return warnings;
}
