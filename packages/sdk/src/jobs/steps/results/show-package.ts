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
} from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import { sha256 } from "viem";
import { isLauncher, knownInterpreters } from "../../../programs/identify/interpreters.ts";
import type { CertificateShows, ShownPackage } from "../../../verify/parse/certificate.ts";

/** In bytes. Larger shared files are interpreters, which a certificate leaves out. */
const MAX_SHOWN_SHARED = 1_048_576;

/** The shared files that a certificate includes. Anyone who has a large interpreter has its other files too. */
export function listShownShared({ program, shared = {} }: Manifest): readonly (readonly [string, SharedFile])[] {
  const isLarge = (shared[program]?.bytes ?? 0) > MAX_SHOWN_SHARED;
  const isInterpreter = (name: string, { cid }: SharedFile): boolean =>
    isLauncher(cid) ||
    (isLarge && knownInterpreters.some(({ files }) => files[program] === shared[program]?.cid && files[name] === cid));
  return Object.entries(shared).filter(([name, file]) => file.bytes <= MAX_SHOWN_SHARED && !isInterpreter(name, file));
}

/**
 * The part of a package that a certificate includes, without its shared files. A ready program is replaced by its hash.
 *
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
  const { hashes, parts } = showParts(contentKey, pkg, getProgramFiles(pkg));
  const isNamed = (name: string): boolean => ready !== undefined && name === manifest.program;
  return { hashes, parts: parts.map((part) => (isNamed(part.name) ? { ...part, bytes: empty } : part)), ...named };
}

/** The program, and modules that it may import. */
function getProgramFiles(pkg: Package): string[] {
  const own = new Map([...pkg.files].filter(([name]) => !Object.hasOwn(pkg.manifest.shared ?? {}, name)));
  const main = programFileOf({ ...pkg, files: own });
  const [ending = main] = /\.\w+$/.exec(main) ?? [];
  return [...own.keys()].filter(
    (name) => name === main || name.endsWith(ending) || engineOf(name) === pkg.manifest.engine.name,
  );
}
