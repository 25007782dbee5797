import type { Package } from "@quorate/core";
import { loadRuntime, runtimes } from "./catalogue.ts";

/**
 * Adds the interpreter that a package only names, as certificates and jobs do, where it comes with this version.
 *
 * @param pkg - Manifest and files.
 * @returns The package as it was, if nothing is missing or known.
 */
export async function withInterpreter(pkg: Package): Promise<Package> {
  const files = new Map(pkg.files);
  for (const [name, { cid }] of Object.entries(pkg.manifest.shared ?? {})) {
    const having = runtimes.filter(({ files: known }) => Object.values(known).some((file) => file.cid === cid));
    const runtime = having.find(({ program }) => program === pkg.manifest.program) ?? having[0];
    if (files.has(name) || runtime === undefined) continue;
    const own = Object.entries(runtime.files).find(([, file]) => file.cid === cid)?.[0] ?? name;
    files.set(name, (await loadRuntime(runtime.name)).contents.get(own) as Uint8Array);
  }
  return { manifest: pkg.manifest, files };
}
