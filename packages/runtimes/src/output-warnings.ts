import type { Package } from "@quorate/core";
import { findVisibleChanges } from "./python/changes.ts";
import { readPythonScript, SEARCHED_BYTES } from "./python/script.ts";
import { CHANGES } from "./python/wording.ts";

const CUT_BUFFER =
  "The result shows only the first 50 bytes of a Buffer, without the count of the rest that Node adds. To print its text, use toString.";

/** Warns about parts of a script's result that current versions of its language would print differently. */
export function findOutputWarnings(pkg: Package, output: Uint8Array): readonly string[] {
  const text = new TextDecoder().decode(output.subarray(0, SEARCHED_BYTES));
  if (pkg.manifest.engine.name === "quickjs") return /<Buffer( \w\w){50} \.\.\. >/.test(text) ? [CUT_BUFFER] : [];

  const script = readPythonScript(pkg);
  return script === undefined ? [] : findVisibleChanges(script, text).map((change) => CHANGES[change]);
}
