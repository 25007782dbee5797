import type { Package } from "@quorate/core";
import { withRequiredEngine } from "@quorate/sandbox";

/** Names with spaces or parentheses, by their spelling with underscores. */
export type SpacedNames = ReadonlyMap<string, string>;

/** Renames files, and moves the package to an engine that accepts their names. */
export function renameFiles<T extends Package>(pkg: T, names: SpacedNames): T {
  if (names.size === 0) return pkg;

  const files = new Map([...pkg.files].map(([name, bytes]) => [names.get(name) ?? name, bytes]));
  return { ...pkg, ...withRequiredEngine({ manifest: pkg.manifest, files }) };
}
