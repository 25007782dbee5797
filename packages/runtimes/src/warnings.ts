import { ownFiles, type Package } from "@quorate/core";
import { findEnvironmentWarnings } from "./environment-warnings.ts";
import { findPythonWarnings } from "./python-warnings.ts";

/**
 * Warns about ways in which a script would silently behave differently in the sandbox than on its author's computer.
 */
export function findScriptWarnings(pkg: Package): readonly string[] {
  const warnings = [...findPythonWarnings(pkg), ...findEnvironmentWarnings(pkg)];
  for (const name of /^sqlite-|\.sql$/.test(pkg.manifest.program) ? ownFiles(pkg) : []) {
    const start = /\.csv$/i.test(name) ? new TextDecoder().decode(pkg.files.get(name)?.subarray(0, 2 ** 20)) : "";
    const grouped = /^.*[;\t]/.test(start)
      ? /(^|[;\t])"?-?[1-9]\d{0,2}([.,' ]\d{3})+([.,]\d+)?"?([;\t]|$)/m
      : /"-?\d+(,\d{3})+(\.\d+)?"/;
    if (grouped.test(start))
      warnings.push(
        `${name} has numbers that may have a thousands separator. ` +
          "SQL reads 1.200 as 1.2, so sums would be wrong. Save them without one.",
      );
  }
  return warnings;
}

/** @deprecated Use {@link findScriptWarnings}. */
export const cautionsOf: typeof findScriptWarnings = findScriptWarnings;
