import { isSpacedFileName, type Package, withDataNote } from "@quorate/core/internal";
import { runtimes } from "@quorate/runtimes/internal";

/** The newest engines in the first release that saved run notes. */
const ENGINES = { "wasi-p1": "1.2.0", quickjs: "0.32.0+6" } as const;

/**
 * Rebuilds the package that the first release with resumable runs made from the same files. Its hash lets a command
 * that was interrupted before an upgrade find its jobs instead of paying again.
 */
export function toLegacyPackage(pkg: Package): Package {
  if (hasSpacedNames(pkg.files)) return pkg;

  const { manifest, files } = withDataNote(pkg, undefined);
  const engine = { name: manifest.engine.name, version: ENGINES[manifest.engine.name] };
  const runtime = runtimes.find(({ program, args }) => program === manifest.program && args[0] === manifest.args[0]);
  const first = runtime?.earlier?.[0];
  if (runtime === undefined || first === undefined) return { manifest: { ...manifest, engine }, files };
  const isOwn = ([name]: readonly [string, unknown]): boolean => !Object.hasOwn(runtime.files, name);
  const interpreter = Object.entries(first.files).map(([name, { cid, bytes }]) => [name, { cid, bytes }] as const);
  const shared = Object.fromEntries([...Object.entries(manifest.shared ?? {}).filter(isOwn), ...interpreter]);
  const args = [...first.args, ...manifest.args.slice(runtime.args.length)];
  return { manifest: { ...manifest, engine, args, shared }, files: new Map([...files].filter(isOwn)) };
}

/** A package without the fields that upgrades have changed, so that a run can resume after an upgrade. */
export function toLegacyHashInput({ manifest, files }: Package): Package {
  if (hasSpacedNames(files)) return { manifest, files };
  if (manifest.engine.name === "quickjs")
    return { manifest: { ...manifest, engine: { name: "quickjs", version: "0.32.0+4" } }, files };
  const { "python-start": start, ...shared } = manifest.shared ?? {};
  if (start === undefined) return { manifest, files };
  const others = [...files].filter(([name]) => name !== "python-start");
  return { manifest: { ...manifest, shared, args: manifest.args.slice(1) }, files: new Map(others) };
}

/** No earlier release made such a package, and their engines can't encode it. */
function hasSpacedNames(files: Package["files"]): boolean {
  return [...files.keys()].some(isSpacedFileName);
}
