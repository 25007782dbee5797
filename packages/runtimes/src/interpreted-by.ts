import type { Package } from "@quorate/core";
import type { LoadedRuntime, Runtime } from "./runtime.ts";

/**
 * Turns a package with a script into one that the sandbox can run. The interpreter becomes the program, and the script
 * becomes one of its files.
 */
export function interpretedBy(runtime: LoadedRuntime, { manifest, files }: Package): Package {
  const shared = Object.entries(runtime.files).map(([name, { cid, bytes }]) => [name, { cid, bytes }] as const);
  return {
    manifest: {
      ...manifest,
      program: runtime.program,
      args: [...runtime.args, manifest.program, ...manifest.args],
      env: { ...runtime.env, ...manifest.env },
      // These are the same in every job, so providers can cache them.
      shared: { ...manifest.shared, ...Object.fromEntries(shared) },
    },
    files: new Map([...files, ...runtime.contents]),
  };
}

/** Makes the script the program again. A package that doesn't start this interpreter is returned as it is. */
export function withoutInterpreter(runtime: Runtime, { manifest, files }: Package): Package {
  if (manifest.program !== runtime.program) return { manifest, files };

  const isOwn = ([name]: readonly [string, unknown]): boolean => !Object.hasOwn(runtime.files, name);
  const [program = "", ...args] = manifest.args.slice(runtime.args.length);
  const shared = Object.fromEntries(Object.entries(manifest.shared ?? {}).filter(isOwn));
  return { manifest: { ...manifest, program, args, shared }, files: new Map([...files].filter(isOwn)) };
}
