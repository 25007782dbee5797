// Loads on demand. A package only names its interpreter here, and the worker that needs it downloads it.
import { isQuorateError } from "@quorate/core";
import { chooseRuntime, interpretedBy, type LoadedRuntime, type Runtime, runtimeOf } from "@quorate/runtimes/internal";
import type { Parts } from "./draft.ts";

const withoutContents = (runtime: Runtime): LoadedRuntime => ({ ...runtime, contents: new Map() });

/**
 * Names a package's interpreter, unless that's the one that its program's ending stands for.
 *
 * @throws FatalError `USAGE_RUNTIME`
 */
export function withPython(parts: Parts): Parts {
  const { manifest, files } = parts;
  const chosen = chooseRuntime(manifest.program, files);

  const isImplied = chosen === undefined || chosen.version === runtimeOf(manifest.program)?.version;
  return isImplied ? parts : interpretedBy(withoutContents(chosen), parts);
}

/** Undefined for a script whose header no Python meets. Its preview says so. */
export function tryPython(parts: Parts): Parts | undefined {
  try {
    return withPython(parts);
  } catch (error) {
    if (!isQuorateError(error, "USAGE_RUNTIME")) throw error;
    return undefined;
  }
}
