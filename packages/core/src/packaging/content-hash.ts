import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 as saltHash } from "@noble/hashes/sha2.js";
import { type Hex, keccak256 } from "viem";
import { bigEndian, concatBytes, hex, KEY_BYTES, key32, utf8 } from "../bytes.ts";
import { sha256 } from "../crypto/bulk-crypto.ts";
import { FatalError, isQuorateError } from "../errors.ts";
import { canonicalJson, readJson } from "../parsing/canonical-json.ts";
import { parseManifest } from "./manifest.ts";
import { checkFileNames, decodePackage, ownFiles, type Package } from "./package.ts";

/** Engine versions whose packages are hashed in one piece, which is all that older hosts support. */
const ONE_PIECE_ENGINES: readonly string[] = ["1.0.0", "0.32.0+1"];

const LABEL = new Uint8Array(KEY_BYTES);
LABEL.set(utf8("quorate/package-parts/v1"));

/** Minimum number of part hashes, which hides how many files a small package has. */
const MIN_PARTS = 8;

/** A disclosed part of a package, with the salt that binds it to the content hash. */
export type ShownPart = {
  /** Its index among the hashes. The manifest is 0. */
  readonly index: number;
  readonly salt: Hex;
  /** Name of the file; empty for the manifest. */
  readonly name: string;
  readonly bytes: Uint8Array;
};

/** A package's manifest and some of its files, verifiable without the others. */
export type ShownParts = {
  /** The hashes of all parts, disclosed or not. */
  readonly hashes: readonly Hex[];
  readonly parts: readonly ShownPart[];
};

/**
 * Computes the hash that binds a package's plaintext to its key. It covers a salted hash of each part, so that parts
 * can be disclosed separately. For older engines, and for bytes that aren't a package, it's
 * `keccak256(contentKey ‖ package)`. ChaCha20-Poly1305 isn't key-committing: one ciphertext can decrypt differently
 * under two keys.
 *
 * @param contentKey From `derivePackageKeys`.
 * @param plaintext The encoded package.
 */
export function contentHashOf(contentKey: Uint8Array, plaintext: Uint8Array): Hex {
  return hashContent(contentKey, plaintext, tryDecodePackage(plaintext));
}

/**
 * Verifies an encoded package against a request's content hash, and decodes it.
 *
 * @param contentKey From `derivePackageKeys`.
 * @returns Undefined if the hash doesn't match.
 * @throws FatalError `PACKAGE_MALFORMED`.
 */
export function openContent(contentKey: Uint8Array, plaintext: Uint8Array, contentHash: Hex): Package | undefined {
  const pkg = tryDecodePackage(plaintext);
  if (hashContent(contentKey, plaintext, pkg) !== contentHash.toLowerCase()) return undefined;
  // If decoding failed before, this throws the reason.
  return pkg ?? decodePackage(plaintext);
}

function hashContent(contentKey: Uint8Array, plaintext: Uint8Array, pkg: Package | undefined): Hex {
  const key = key32(contentKey, "The content key");
  return pkg === undefined || isHashedInOnePiece(pkg)
    ? keccak256(concatBytes(key, plaintext))
    : combineHashes(hashParts(key, pkg));
}

/**
 * Discloses a package's manifest and the named files. The other files stay secret, including their names and sizes.
 *
 * @param contentKey From `derivePackageKeys`.
 * @throws FatalError `PACKAGE_IN_ONE_PIECE` if the package is for an older engine.
 */
export function showParts(contentKey: Uint8Array, pkg: Package, names: readonly string[]): ShownParts {
  if (isHashedInOnePiece(pkg)) {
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
 * Verifies untrusted output of {@link showParts} against a request's content hash.
 *
 * @returns The package with only the disclosed files.
 * @throws FatalError `PACKAGE_MISMATCH` if a part doesn't belong to the package or the manifest is missing;
 *   `PACKAGE_MALFORMED` for unsafe or repeated names. A matching hash doesn't rule those out, since the requester chose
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

function isHashedInOnePiece({ manifest }: Package): boolean {
  return ONE_PIECE_ENGINES.includes(manifest.engine.version);
}

/** The manifest under an empty name, then the files in the order of the encoding. */
function listParts(pkg: Package): [string, Uint8Array][] {
  const files = ownFiles(pkg).map((name): [string, Uint8Array] => [name, pkg.files.get(name) as Uint8Array]);
  return [["", utf8(canonicalJson(pkg.manifest))], ...files];
}

/** Padded to a power of two with indistinguishable dummy hashes. */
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
 * Returns the file that users think of as the program: the script, if the package only references an interpreter.
 *
 * @param pkg Without its shared files, as in a certificate.
 */
export function programFileOf({ manifest, files }: Package): string {
  const { program, args } = manifest;
  return files.has(program) ? program : (args.find((arg) => files.has(arg)) ?? program);
}

/** Returns the SHA-256 that identifies a package's program, as `sha256sum` prints it. */
export function programHashOf(pkg: Package): string {
  return hex(sha256(pkg.files.get(programFileOf(pkg)) ?? new Uint8Array())).slice(2);
}

/**
 * The label takes the place of the content key in a one-piece package's hash, so that neither form can pass for the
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
