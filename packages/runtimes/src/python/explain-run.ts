import type { Package } from "@quorate/core";
import { readPythonScript } from "./script.ts";
import { listVersions } from "./versions.ts";
import { describeVersionError } from "./wording.ts";

/** How newer syntax, names, arguments and column labels fail. */
const VERSION_ERROR =
  /^(\w+\.)*((Syntax|Attribute|Type|Import|ModuleNotFound|Name|Value|Key|Option)Error|OutOfBounds)/m;
/** No version would help with these, and their error has its own advice. */
const MISSING_PLOTS = /No module named '(matplotlib|seaborn|pylab)|matplotlib is required/;

/** Names a Python script's versions, such as `Python 3.11.2, pandas 1.5.3, numpy 1.24.1`. Undefined for other programs. */
export function describeVersions(pkg: Package): string | undefined {
  const script = readPythonScript(pkg);
  return script && listVersions(script.python, script.hasPandas);
}

/** A sentence that names the versions, if a script's error is of a kind that other ones might not give. */
export function explainScriptError(pkg: Package, diagnostics: string): string | undefined {
  if (MISSING_PLOTS.test(diagnostics)) return undefined;

  // A project's loader says why a package is missing or doesn't load.
  if (readPythonScript(pkg)?.isProject && /^(Import|ModuleNotFound)Error|site-packages/m.test(diagnostics))
    return undefined;

  const versions = describeVersions(pkg);
  return versions !== undefined && VERSION_ERROR.test(diagnostics) ? describeVersionError(versions) : undefined;
}
