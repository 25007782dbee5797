import type { Package } from "@quorate/core";
import { SEARCHED_BYTES } from "./python/script.ts";

const CUT_BUFFER =
  "The result shows only the first 50 bytes of a Buffer, without the count of the rest that Node adds. To print its text, use toString.";

/** Warns about parts of a script's result that current versions of its language would print differently. */
export function findOutputWarnings(pkg: Package, output: Uint8Array): readonly string[] {
  if (pkg.manifest.engine.name !== "quickjs") return [];

  const text = new TextDecoder().decode(output.subarray(0, SEARCHED_BYTES));
  return /<Buffer( \w\w){50} \.\.\. >/.test(text) ? [CUT_BUFFER] : [];
}
