import {
  encodePackage,
  engineOf,
  hex,
  type Manifest,
  ownFiles,
  type Package,
  programFileOf,
  type SharedFile,
  showParts,
} from "@quorate/core";
import { programOfHash } from "@quorate/programs";
import { sha256 } from "viem";
import type { CertificateShows, ShownPackage } from "./certificate.ts";
import { knownInterpreters } from "./interpreters.ts";

/** Shared files that a certificate carries: larger ones are interpreters. Bytes. */
const MAX_SHOWN_SHARED = 1_048_576;

/**
 * The shared files that a certificate carries. Whoever runs a large interpreter again has the rest of its files too.
 *
 * @param manifest Of the job.
 */
export function listShownShared({ program, shared = {} }: Manifest): readonly (readonly [string, SharedFile])[] {
  const isLarge = (shared[program]?.bytes ?? 0) > MAX_SHOWN_SHARED;
  const isInterpreter = (name: string, { cid }: SharedFile): boolean =>
    isLarge && knownInterpreters.some(({ files }) => files[program] === shared[program]?.cid && files[name] === cid);
  return Object.entries(shared).filter(([name, file]) => file.bytes <= MAX_SHOWN_SHARED && !isInterpreter(name, file));
}

/**
 * What a certificate holds of a package, without its shared files. A ready program is named by its hash.
 *
 * @param contentKey From `derivePackageKeys`.
 * @param pkg The whole package.
 * @param shows With or without the data.
 * @throws FatalError `PACKAGE_IN_ONE_PIECE`.
 */
export function showPackage(
  contentKey: Uint8Array,
  pkg: Package,
  shows: Exclude<CertificateShows, "result">,
): ShownPackage {
  const { manifest, files } = pkg;
  const source = ownFiles(pkg).includes(manifest.program) ? files.get(manifest.program) : undefined;
  const ready = source && programOfHash(sha256(source))?.sha256;
  const named = ready === undefined ? {} : { ready };
  const empty = new Uint8Array();
  if (shows === "everything") {
    const kept = ready === undefined ? files : new Map(files).set(manifest.program, empty);
    return { contentKey: hex(contentKey), bytes: encodePackage({ manifest, files: kept }), ...named };
  }
  const { hashes, parts } = showParts(contentKey, pkg, programFiles(pkg));
  const isNamed = (name: string): boolean => ready !== undefined && name === manifest.program;
  return { hashes, parts: parts.map((part) => (isNamed(part.name) ? { ...part, bytes: empty } : part)), ...named };
}

/** The program, and modules that it may import. */
function programFiles(pkg: Package): string[] {
  const own = new Map([...pkg.files].filter(([name]) => !Object.hasOwn(pkg.manifest.shared ?? {}, name)));
  const main = programFileOf({ ...pkg, files: own });
  const [ending = main] = /\.\w+$/.exec(main) ?? [];
  return [...own.keys()].filter(
    (name) => name === main || name.endsWith(ending) || engineOf(name) === pkg.manifest.engine.name,
  );
}
