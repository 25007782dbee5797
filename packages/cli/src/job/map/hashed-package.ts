// The `work` of every saved `map.json` hashes a package in this form. Never change it.
import { isSpacedFileName, type Package, withDataNote } from "@quorate/core/internal";
import { runtimes } from "@quorate/runtimes/internal";

/** These stand for every version. */
const ENGINES = { "wasi-p1": "1.2.0", quickjs: "0.32.0+4" } as const;

/** A package without what an update may change: its engine's version, its interpreter's files and its data note. */
export function toHashedPackage(pkg: Package): Package {
  // Those engines can't encode a file name with spaces.
  return [...pkg.files.keys()].some(isSpacedFileName) ? pkg : withoutStartFile(withFirstRuntime(pkg));
}

function withFirstRuntime(pkg: Package): Package {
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

function withoutStartFile({ manifest, files }: Package): Package {
  if (manifest.engine.name === "quickjs") return { manifest, files };

  const { "python-start": start, ...shared } = manifest.shared ?? {};
  if (start === undefined) return { manifest, files };
  const others = [...files].filter(([name]) => name !== "python-start");
  return { manifest: { ...manifest, shared, args: manifest.args.slice(1) }, files: new Map(others) };
}
