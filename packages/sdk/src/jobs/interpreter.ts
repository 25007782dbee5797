// A run saves its Python, so that results from two versions are never joined unnoticed.
import type { Package } from "@quorate/core";

/** A saved run without an interpreter is on one of these, if it's Python. */
const UNSAVED_INTERPRETERS = ["python-3.11.2.wasm", "python-pandas-1.5.3.wasm"];

export function isPython({ manifest: { program, shared } }: Pick<Package, "manifest">): boolean {
  return program.startsWith("python-") && shared?.[program] !== undefined;
}

/** What a run saves as its interpreter: the file of its Python, unless that's 3.11. */
export function getNewerInterpreter(pkg: Pick<Package, "manifest">): string | undefined {
  const { program } = pkg.manifest;
  return isPython(pkg) && !UNSAVED_INTERPRETERS.includes(program) ? program : undefined;
}

/** A warning, if a package's results join earlier ones from another version of Python. */
export function describeInterpreterChange(earlier: string | undefined, pkg: Package): string | undefined {
  const wasDefault = earlier === undefined || UNSAVED_INTERPRETERS.includes(earlier);
  if (wasDefault === (getNewerInterpreter(pkg) === undefined)) return undefined;

  const [change, runtime] = wasDefault
    ? ["This runs on Python 3.13, but the earlier results aren't from it", "python-3.11"]
    : ["The earlier results are from Python 3.13, but this doesn't run on it", "python-3.13"];
  return `${change}, so they may not be comparable. To keep their version, choose the runtime ${runtime}.`;
}
