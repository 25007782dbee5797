import type { Package } from "@quorate/core";
import { findLauncher } from "@quorate/sandbox/internal/project";

/** Adds the launcher that a certificate's package only names. */
export function addLauncher({ manifest, files }: Package): Package {
  const launchers = Object.entries(manifest.shared ?? {}).flatMap(([name, file]) => {
    const bytes = files.has(name) ? undefined : findLauncher(file);
    return bytes === undefined ? [] : [[name, bytes] as const];
  });
  return { manifest, files: new Map([...files, ...launchers]) };
}
