// Loads on demand. A package only names its interpreter here, and the worker that needs it downloads it.
import { chooseRuntime, interpretedBy, type LoadedRuntime, type Runtime, runtimeOf } from "@quorate/runtimes/internal";
import type { Parts } from "./draft.ts";

const withoutContents = (runtime: Runtime): LoadedRuntime => ({ ...runtime, contents: new Map() });

/** Names a package's interpreter, unless that's the one that its program's ending stands for. */
export function withPython(parts: Parts): Parts {
  const { manifest, files } = parts;
  const chosen = chooseRuntime(manifest.program, files);

  const isImplied = chosen === undefined || chosen.version === runtimeOf(manifest.program)?.version;
  return isImplied ? parts : interpretedBy(withoutContents(chosen), parts);
}
