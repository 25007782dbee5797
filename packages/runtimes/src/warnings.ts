import type { Package } from "@quorate/core";
import { findEnvironmentWarnings } from "./environment-warnings.ts";
import { findPythonWarnings } from "./python-warnings.ts";
import { findSqlWarnings } from "./sql/warnings.ts";

/**
 * Warns about ways in which a script would silently behave differently in the sandbox than on its author's computer.
 */
export function findScriptWarnings(pkg: Package): readonly string[] {
  return [...findPythonWarnings(pkg), ...findEnvironmentWarnings(pkg), ...findSqlWarnings(pkg)];
}
