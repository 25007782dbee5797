import type { Package } from "@quorate/core";
import { loadFile, loadRuntime, runtimes } from "./catalog.ts";

/**
 * Adds the interpreter that a certificate's or job's package only references, if it's a known one. Otherwise, it
 * returns the package unchanged.
 */
export async function withInterpreter(pkg: Package): Promise<Package> {
  const known = runtimes.flatMap((runtime) =>
    [runtime, ...(runtime.earlier ?? [])].flatMap(({ files }) =>
      Object.entries(files).map(([name, file]) => ({ runtime, name, file })),
    ),
  );
  const files = new Map(pkg.files);
  for (const [name, { cid }] of Object.entries(pkg.manifest.shared ?? {})) {
    const matches = known.filter(({ file }) => file.cid === cid);
    const found = matches.find(({ runtime }) => runtime.program === pkg.manifest.program) ?? matches[0];
    if (files.has(name) || found === undefined) continue;
    const current = (await loadRuntime(found.runtime.name)).contents.get(found.name);
    files.set(name, current ?? (await loadFile(found.runtime, found.name, found.file)));
  }
  return { manifest: pkg.manifest, files };
}
