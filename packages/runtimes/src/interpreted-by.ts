import type { Package } from "@quorate/core";
import type { LoadedRuntime } from "./runtime.ts";

/**
 * Turns a package whose program is a script into one that the sandbox can run: its program is the interpreter, and the
 * script is a file beside its data.
 *
 * @param runtime - Interpreter of the script.
 * @param pkg - Manifest, for the engine that runs the interpreter, and files.
 */
export function interpretedBy(runtime: LoadedRuntime, { manifest, files }: Package): Package {
  const shared = Object.entries(runtime.files).map(([name, { cid, bytes }]) => [name, { cid, bytes }] as const);
  return {
    manifest: {
      ...manifest,
      program: runtime.program,
      args: [...runtime.args, manifest.program, ...manifest.args],
      env: { ...runtime.env, ...manifest.env },
      // Equal in every job, so that providers keep them.
      shared: { ...manifest.shared, ...Object.fromEntries(shared) },
    },
    files: new Map([...files, ...runtime.contents]),
  };
}
