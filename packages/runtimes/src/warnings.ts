import type { Package } from "@quorate/core";
import { findSqlWarnings } from "./sql/warnings.ts";

/**
 * Warns about ways in which a script would silently behave differently in the sandbox than on its author's computer.
 */
export function findScriptWarnings(pkg: Package): readonly string[] {
  return findSqlWarnings(pkg);
}
