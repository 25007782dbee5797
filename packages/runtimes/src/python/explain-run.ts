import type { Package } from "@quorate/core";
import { readProject } from "@quorate/sandbox/internal/project";
import { runtimeOf, runtimes } from "../catalog.ts";
import { getPython, listVersions } from "./versions.ts";
import { describeVersionError, NO_PLOTS } from "./wording.ts";

/** How newer syntax, names, arguments and column labels fail. */
const VERSION_ERROR =
  /^(\w+\.)*((Syntax|Attribute|Type|Import|ModuleNotFound|Name|Value|Key|Option)Error|OutOfBounds)/m;
const MISSING_PLOTS = /No module named '(matplotlib|seaborn|pylab)|matplotlib is required/;

/**
 * Names a Python script's versions, such as `Python 3.11.2, pandas 1.5.3, numpy 1.24.1`. Undefined for other programs.
 * The package's program may be the script or its interpreter.
 */
export function describeVersions({ manifest: { program }, files }: Package): string | undefined {
  const runtime = runtimes.find((each) => each.program === program) ?? runtimeOf(program, files);
  const python = runtime && getPython(runtime);
  return python && listVersions(python, runtime.modules !== undefined);
}

/** Says that plots can't be drawn, or names the versions if a script's error is of a kind that others might not give. */
export function explainScriptError(pkg: Package, diagnostics: string): string | undefined {
  if (MISSING_PLOTS.test(diagnostics)) return NO_PLOTS;

  // A project's loader says why a package is missing or doesn't load.
  if (readProject(pkg) !== undefined && /^(Import|ModuleNotFound)Error|site-packages/m.test(diagnostics))
    return undefined;

  const versions = describeVersions(pkg);
  return versions !== undefined && VERSION_ERROR.test(diagnostics) ? describeVersionError(versions) : undefined;
}
