// package-lock.json: what npm installs, and why.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Manifest, root } from "./workspace.ts";

/** A lockfile entry: the manifest plus npm's metadata. */
export type LockEntry = Partial<Manifest> & {
  /** A link's target. */
  readonly resolved?: string;
  readonly integrity?: string;
  readonly link?: boolean;
  readonly dev?: boolean;
  readonly optional?: boolean;
  readonly os?: readonly string[];
  readonly cpu?: readonly string[];
  readonly libc?: readonly string[];
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
};
/** Keyed by folder path. */
export type Lockfile = { readonly packages: Readonly<Record<string, LockEntry>> };

export const readLockfile = (): Lockfile =>
  JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8")) as Lockfile;

/** A package's transitive dependencies, each listed once with its dependency path. */
export function listTransitiveDependencies(
  { packages }: Lockfile,
  start: string,
  dependenciesOf: (entry: LockEntry, folder: string) => Iterable<string>,
): readonly { readonly entry: LockEntry; readonly way: readonly string[] }[] {
  const found = new Map<string, { readonly entry: LockEntry; readonly way: readonly string[] }>();
  const visit = (from: string, way: readonly string[]): void => {
    for (const name of dependenciesOf(packages[from] ?? {}, from)) {
      let folder = from;
      while (folder !== "." && packages[`${folder}/node_modules/${name}`] === undefined) folder = dirname(folder);
      const path = folder === "." ? `node_modules/${name}` : `${folder}/node_modules/${name}`;
      const target = name.startsWith("@quorate/") ? (packages[path]?.resolved ?? path) : path;
      const entry = packages[target];
      if (entry === undefined || found.has(target)) continue;
      found.set(target, { entry, way: [...way, name] });
      visit(target, [...way, name]);
    }
  };
  visit(start, []);
  return [...found.values()];
}
