import type { Package } from "@quorate/core";
import type { LoadedRuntime } from "./runtime.ts";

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
