// Loads on demand. A package only names its interpreter here, and the worker that needs it downloads it.
import {
  chooseRuntime,
  findFallback,
  interpretedBy,
  type LoadedRuntime,
  type Runtime,
  runtimeOf,
  runtimes,
} from "@quorate/runtimes";
import type { RunResult } from "@quorate/sandbox";
import type { Parts, PythonChoice } from "./draft.ts";

const withoutContents = (runtime: Runtime): LoadedRuntime => ({ ...runtime, contents: new Map() });

/** Names the current Python in a package, if its script's header or its preview chose that. */
export function withPython(parts: Parts, choice?: PythonChoice): Parts {
  const { manifest, files } = parts;
  const chosen = chooseRuntime(manifest.program, files, choice?.runtime);

  const isDefault = chosen === undefined || chosen.version === runtimeOf(manifest.program)?.version;
  return isDefault ? parts : interpretedBy(withoutContents(chosen), parts);
}

/** Runs a program, on both versions of Python if it's a script that chooses none and that matters. */
export async function previewVersions(
  parts: Parts,
  run: (pkg: Parts) => Promise<RunResult>,
  isBatch: boolean,
): Promise<{ readonly result: RunResult; readonly choice?: PythonChoice }> {
  const fallback = findFallback(parts, { load: async (runtime) => withoutContents(runtime) });
  if (fallback === undefined) return { result: await run(withPython(parts)) };

  const runner = { run: async (pkg: Parts) => ({ pkg, result: await run(pkg) }), isBatch };
  const { pkg, result, warning } = await fallback.preview(parts, runner);
  const runtime = runtimes.find(({ program }) => program === pkg.manifest.program)?.name;
  return { result, choice: { runtime, warning } };
}
