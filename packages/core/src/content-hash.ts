import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 as saltHash } from "@noble/hashes/sha2.js";
import { type Hex, keccak256 } from "viem";
import { sha256 } from "./bulk-crypto.ts";
import { bigEndian, concatBytes, hex, KEY_BYTES, key32, utf8 } from "./bytes.ts";
import { canonicalJson, readJson } from "./canonical-json.ts";
import { FatalError, isQuorateError } from "./errors.ts";
import { parseManifest } from "./manifest.ts";
import { checkFileNames, decodePackage, ownFiles, type Package } from "./package.ts";

/** Versions of engines whose packages are hashed in one piece: earlier hosts know no other way. */
const LEGACY_HASH_ENGINES: readonly string[] = ["1.0.0", "0.32.0+1"];

const LABEL = new Uint8Array(KEY_BYTES);
LABEL.set(utf8("quorate/package-parts/v1"));

/** Fewest hashes under a content hash: how many files a small package has stays secret. */
const MIN_PARTS = 8;

/** A part of a package, with what ties it to the content hash. */
export type ShownPart = {
  /** Its place among the hashes; 0 is the manifest. */
  readonly index: number;
  readonly salt: Hex;
  /** Name of the file; empty for the manifest. */
  readonly name: string;
  readonly bytes: Uint8Array;
};

/** Some files of a package with its manifest, to be checked without the others. */
export type ShownParts = {
  /** Of all parts, whether they are shown or not. */
  readonly hashes: readonly Hex[];
  readonly parts: readonly ShownPart[];
};

/**
 * Hash that binds the plaintext of a package to its key: over a salted hash of each part, so that one can be shown
 * without the others. It is `keccak256(contentKey ‖ package)` for engines of earlier versions, and for bytes that are
 * no package. ChaCha20-Poly1305 alone does not bind: a ciphertext can be made that opens differently under two keys.
 *
 * @param contentKey From `derivePackageKeys`.
 * @param plaintext Encoded package.
 */
export function contentHashOf(contentKey: Uint8Array, plaintext: Uint8Array): Hex {
  return hashContent(contentKey, plaintext, tryDecodePackage(plaintext));
}

/**
 * Holds a package against the content hash of a request, and decodes it.
 *
 * @param contentKey From `derivePackageKeys`.
 * @param plaintext Encoded package.
 * @param contentHash From the request.
 * @returns Undefined when the request names another content.
 * @throws FatalError `PACKAGE_MALFORMED`.
 */
export function openContent(contentKey: Uint8Array, plaintext: Uint8Array, contentHash: Hex): Package | undefined {
  const pkg = tryDecodePackage(plaintext);
  if (hashContent(contentKey, plaintext, pkg) !== contentHash.toLowerCase()) return undefined;
  // What could not be decoded says why.
  return pkg ?? decodePackage(plaintext);
}

function hashContent(contentKey: Uint8Array, plaintext: Uint8Array, pkg: Package | undefined): Hex {
  const key = key32(contentKey, "The content key");
  return pkg === undefined || usesLegacyHash(pkg)
    ? keccak256(concatBytes(key, plaintext))
    : combineHashes(hashParts(key, pkg));
}

/**
 * Shows files of a package, and its manifest. The others stay secret, also how long they are and what they are called.
 *
 * @param contentKey From `derivePackageKeys`.
 * @param pkg The whole package.
 * @param names Files to show.
 * @throws FatalError `PACKAGE_IN_ONE_PIECE` when its engine is of an earlier version.
 */
export function showParts(contentKey: Uint8Array, pkg: Package, names: readonly string[]): ShownParts {
  if (usesLegacyHash(pkg)) {
    throw new FatalError(
      "PACKAGE_IN_ONE_PIECE",
      "This package was made by an earlier version: program and data can only be shown together.",
    );
  }
  return {
    hashes: hashParts(contentKey, pkg),
    parts: listParts(pkg).flatMap(([name, bytes], index) =>
      index === 0 || names.includes(name) ? [{ index, salt: hex(derivePartSalt(contentKey, index)), name, bytes }] : [],
    ),
  };
}

/**
 * Reads parts of a package from anywhere.
 *
 * @param contentHash From the request.
 * @param shown From {@link showParts}.
 * @returns The package, with the files that are shown.
 * @throws FatalError `PACKAGE_MISMATCH` when a part is none of this package, or the manifest is missing;
 *   `PACKAGE_MALFORMED` when names are unsafe or repeated. A matching hash doesn't rule that out: the requester chose
 *   it.
 */
export function openParts(contentHash: Hex, { hashes, parts }: ShownParts): Package {
  const isOurs =
    combineHashes(hashes) === contentHash.toLowerCase() &&
    parts.every(({ index, salt, name, bytes }) => hashPart(salt, name, bytes) === hashes[index]?.toLowerCase());
  const first = parts.find(({ index, name }) => index === 0 && name === "");
  if (!isOurs || first === undefined) {
    throw new FatalError("PACKAGE_MISMATCH", "The package does not match: what is shown isn't part of it.");
  }
  const manifest = parseManifest(readJson(first.bytes));
  const files = parts.filter((part) => part !== first);
  checkFileNames(
    manifest,
    files.map(({ name }) => name),
  );
  return { manifest, files: new Map(files.map(({ name, bytes }) => [name, bytes])) };
}

function tryDecodePackage(plaintext: Uint8Array): Package | undefined {
  try {
    return decodePackage(plaintext);
  } catch (error) {
    if (isQuorateError(error)) return undefined;
    throw error;
  }
}

function usesLegacyHash({ manifest }: Package): boolean {
  return LEGACY_HASH_ENGINES.includes(manifest.engine.version);
}

/** The manifest under an empty name, then the files in the order of the encoding. */
function listParts(pkg: Package): [string, Uint8Array][] {
  const files = ownFiles(pkg).map((name): [string, Uint8Array] => [name, pkg.files.get(name) as Uint8Array]);
  return [["", utf8(canonicalJson(pkg.manifest))], ...files];
}

/** Filled up to a power of two with hashes that nobody can tell from others. */
function hashParts(contentKey: Uint8Array, pkg: Package): Hex[] {
  const hashes = listParts(pkg).map(([name, bytes], index) => hashPart(derivePartSalt(contentKey, index), name, bytes));
  const count = Math.max(MIN_PARTS, 2 ** Math.ceil(Math.log2(hashes.length)));
  while (hashes.length < count) hashes.push(keccak256(derivePartSalt(contentKey, hashes.length)));
  return hashes;
}

function hashPart(salt: Uint8Array | Hex, name: string, bytes: Uint8Array): Hex {
  return keccak256(concatBytes(key32(salt, "The salt"), sha256(bytes), utf8(name)));
}

/**
 * The file that people mean by the program of a package: the script, where an interpreter runs it that the package only
 * names.
 *
 * @param pkg Without the files that it shares, as certificates show it.
 */
export function programFileOf({ manifest, files }: Package): string {
  const { program, args } = manifest;
  return files.has(program) ? program : (args.find((arg) => files.has(arg)) ?? program);
}

/**
 * What `sha256sum` prints of a program's file: it is known by that.
 *
 * @param pkg Package with its program.
 * @returns 64 hex digits.
 */
export function programHashOf(pkg: Package): string {
  return hex(sha256(pkg.files.get(programFileOf(pkg)) ?? new Uint8Array())).slice(2);
}

/**
 * The label stands where the content key stands in front of a package that is hashed whole: neither passes for the
 * other.
 */
function combineHashes(hashes: readonly Hex[]): Hex {
  return keccak256(concatBytes(LABEL, ...hashes.map((hash) => key32(hash, "A hash"))));
}

function derivePartSalt(contentKey: Uint8Array, index: number): Uint8Array {
  return hkdf(
    saltHash,
    contentKey,
    undefined,
    concatBytes(utf8("quorate/part-salt/v1"), bigEndian(index, 4)),
    KEY_BYTES,
  );
}
