// Shared by scripts: the repository root, its packages and their manifests.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** Absolute path of the repository. */
export const root: string = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

/** The parts of a package.json that scripts read. */
export type Manifest = {
  name: string;
  version: string;
  description?: string;
  license?: string;
  private?: boolean;
  exports?: Record<string, string | Record<string, string>>;
  imports?: Record<string, Record<string, string>>;
  files?: string[];
  engines?: Record<string, string>;
  scripts?: Record<string, string>;
  workspaces?: string[];
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
  optionalDependencies?: Record<string, string>;
  peerDependencies?: Record<string, string>;
};

/** Sorted package folder names under `packages/`, such as `core`. Defaults to this repository. */
export function packageNames(at: string = root): readonly string[] {
  return readdirSync(join(at, "packages"))
    .filter((name) => existsSync(join(at, "packages", name, "package.json")))
    .sort();
}

/** Reads the package.json of a folder. */
export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/** Whether an entry point is only for Quorate's own packages. */
export function isInternal(subpath: string): boolean {
  return subpath.split("/").includes("internal");
}

/** Entry points of a package as its `exports` list them: subpath (`.` or `./node`) with the source file it names. */
export function entriesOf(manifest: Manifest): readonly { readonly subpath: string; readonly file: string }[] {
  return Object.entries(manifest.exports ?? {}).flatMap(([subpath, target]) => {
    const file = typeof target === "string" ? target : target.default;
    return file === undefined || subpath === "./package.json" ? [] : [{ subpath, file }];
  });
}
