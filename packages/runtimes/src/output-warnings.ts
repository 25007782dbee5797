import type { Package } from "@quorate/core";
import { SEARCHED_BYTES } from "./python/script.ts";
import { describeLostAssignment, describeRuntimeWarning } from "./python/wording.ts";

const CUT_BUFFER =
  "The result shows only the first 50 bytes of a Buffer, without the count of the rest that Node adds. To print its text, use toString.";

/** How numpy reports an overflow or an invalid cast. A paid job's standard error reaches nobody. */
const RUNTIME_WARNING = /(?<=:\d+: )RuntimeWarning: .{1,300}/g;
const LOST_ASSIGNMENT = /^.{1,300}:\d+(?=: ChainedAssignmentError: )/gm;
const MAX_RUNTIME_WARNINGS = 5;

/**
 * Warns about parts of a script's result that its author wouldn't expect.
 *
 * @param diagnostics The run's standard error.
 */
export function findOutputWarnings(pkg: Package, output: Uint8Array, diagnostics = ""): readonly string[] {
  const find = (pattern: RegExp): string[] => [...new Set(diagnostics.match(pattern))].slice(0, MAX_RUNTIME_WARNINGS);
  if (pkg.manifest.engine.name !== "quickjs")
    return [...find(RUNTIME_WARNING).map(describeRuntimeWarning), ...find(LOST_ASSIGNMENT).map(describeLostAssignment)];

  const text = new TextDecoder().decode(output.subarray(0, SEARCHED_BYTES));
  return /<Buffer( \w\w){50} \.\.\. >/.test(text) ? [CUT_BUFFER] : [];
}
