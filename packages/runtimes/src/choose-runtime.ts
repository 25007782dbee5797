import { findRuntime, runtimeOf } from "./catalog.ts";
import { choosePython } from "./python/choose-python.ts";
import { CURRENT_PYTHON, findNamedPython, getCurrentRuntime, getPython } from "./python/versions.ts";
import type { Runtime } from "./runtime.ts";

/**
 * Finds the interpreter that a job gives a script. Python is 3.13, unless only 3.11 meets its PEP 723 header.
 *
 * @param files The script and its other files.
 * @param name A language, such as `python`, for a script with any extension. `python-3.11` and `python-3.13` also choose
 *   the version, whatever the header says.
 * @returns Undefined for programs that need no interpreter, and for unknown types and names.
 * @throws FatalError `USAGE_RUNTIME` if the header is malformed, or neither version meets it.
 */
export function chooseRuntime(
  fileName: string,
  files: ReadonlyMap<string, Uint8Array>,
  name?: string,
): Runtime | undefined {
  const named = findNamedPython(name);
  const language = name === undefined ? runtimeOf(fileName) : findRuntime(named === undefined ? name : "python");
  const ending = language?.endings[0];
  if (ending === undefined) return undefined;

  // The program's own modules may need what only the larger interpreter has. Each counts as a script, whatever its
  // extension.
  const scripts = [...files].filter(([file]) => file === fileName || runtimeOf(file) !== undefined);
  const byDefault = runtimeOf(ending, new Map(scripts.map(([file, bytes]) => [`${file}${ending}`, bytes])));
  if (byDefault === undefined || getPython(byDefault) === undefined) return byDefault;

  const hasPandas = byDefault.modules !== undefined;
  const source = new TextDecoder().decode(files.get(fileName));
  const python = choosePython({ source, hasPandas, runtime: name });
  return python === CURRENT_PYTHON.name ? getCurrentRuntime(hasPandas || name === `${python}-pandas`) : byDefault;
}
