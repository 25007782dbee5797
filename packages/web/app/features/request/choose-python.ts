// Loads on demand. A package only names its interpreter here, and the worker that needs it downloads it.
import {
  chooseRuntime,
  type Fallback,
  findFallback,
  interpretedBy,
  type LoadedRuntime,
  type Runtime,
  runtimeOf,
} from "@quorate/runtimes/internal";
import type { RunResult } from "@quorate/sandbox";
import type { MapTask } from "@quorate/sdk";
import type { NameChoice, SpacedNames } from "@quorate/sdk/internal";
import type { Parts } from "./draft.ts";
import type { PythonChoice } from "./preview.ts";

const withoutContents = (runtime: Runtime): LoadedRuntime => ({ ...runtime, contents: new Map() });

/** Names a package's Python, unless both its script's header and its preview leave it on the default one. */
export function withPython(parts: Parts, choice?: PythonChoice): Parts {
  const { manifest, files } = parts;
  const chosen = chooseRuntime(manifest.program, files, choice?.runtime);

  if (chosen === undefined) return parts;

  const byHeader = choice?.runtime === undefined ? chosen : chooseRuntime(manifest.program, files);
  const isDefault = chosen === byHeader && chosen.version === runtimeOf(manifest.program)?.version;
  return isDefault ? parts : interpretedBy(withoutContents(chosen), parts);
}

function getFallback(pkg: Parts): Fallback | undefined {
  return findFallback(pkg, { load: async (runtime) => withoutContents(runtime) });
}

/** Finds the names under which a program opens its files, on the version of Python that it ends up on. */
export async function previewNames(
  parts: Parts,
  names: SpacedNames,
  run: (pkg: Parts) => Promise<RunResult>,
  tasks: readonly MapTask[] | undefined,
): Promise<{ readonly choice: NameChoice; readonly runOnce: typeof run }> {
  const { tryScript } = await import("./choose-file-names.ts");
  const pkg = withPython(parts);
  const options = { run, tasks, fallback: getFallback(pkg), previewFollows: true };

  const { kept, isGuess, recall } = await tryScript(pkg, names, options);
  return { choice: { kept, isGuess }, runOnce: async (given) => recall?.(given) ?? (await run(given)) };
}

/** Runs a program, on both versions of Python if it's a script that chooses none and that matters. */
export async function previewVersions(
  parts: Parts,
  run: (pkg: Parts) => Promise<RunResult>,
  isBatch: boolean,
): Promise<{ readonly result: RunResult; readonly choice?: PythonChoice }> {
  const first = withPython(parts);
  const fallback = getFallback(first);
  if (fallback === undefined) return { result: await run(first) };

  const runner = { run: async (pkg: Parts) => ({ pkg, result: await run(pkg) }), isBatch };
  const { pkg, result, warning } = await fallback.preview(first, runner);
  const other = fallback.isDowngrade ? "python-3.11" : "python-3.13";
  const runtime = pkg.manifest.program === first.manifest.program ? undefined : other;
  return { result, choice: { runtime, warning } };
}
