import type { Hex } from "viem";
import {
  type Block,
  cidOf,
  cidOfPackage,
  DAG_PB_CODEC,
  digestOf,
  MAX_BLOCK_BYTES,
  RAW_CODEC,
  verifyBlock,
} from "./block.ts";
import { type MessageCipher, messageCipher } from "./bulk-crypto.ts";
import { bigEndian, concatBytes, utf8 } from "./bytes.ts";
import { openContent } from "./content-hash.ts";
import { FatalError } from "./errors.ts";
import { encodeFileRoot, type FileRoot, readFileRoot } from "./file-root.ts";
import { derivePackageKeys } from "./keys.ts";
import { encodePackage, MAX_PACKAGE_BYTES, type Package } from "./package.ts";
import { LENGTH_BYTES, pad, sizeClass, unpad } from "./padding.ts";

const TAG_BYTES = 16;
/** Plaintext of a full leaf: with its tag the leaf has exactly 1 MiB. */
const LEAF_PLAINTEXT_BYTES = MAX_BLOCK_BYTES - TAG_BYTES;
/** Smallest padded package, bytes. */
export const MIN_PACKAGE_CLASS = 4_096;
const LEAF_LABEL = utf8("quorate/leaf/v1");

/** An encrypted package, ready for any IPFS store. */
export type EncryptedPackage = {
  /** `packageHash` of the request: SHA-256 digest of the root block. */
  readonly root: Hex;
  /** CID of the root. */
  readonly cid: string;
  /** Root block first, then the leaves in order. */
  readonly blocks: readonly Block[];
};

/** What the root of a package says, bounds checked. */
export type PackageRoot = FileRoot;

/**
 * Encrypts an encoded package into content-addressed blocks: padded to a size class, cut into leaves, each sealed with
 * ChaCha20-Poly1305 under the leaf key, nonce = index, associated data = index and number of leaves, so that a leaf
 * dropped, moved or repeated does not open. The root is a UnixFS file over raw leaves: the CID that
 * `ipfs add --cid-version=1 --raw-leaves --chunker=size-1048576` gives for the ciphertext of two leaves or more.
 *
 * Warning: a package key encrypts one package. A second package under the same key shows the difference of both.
 *
 * @param plaintext From `encodePackage`.
 * @param packageKey 32 bytes from `generatePackageKey`.
 * @throws FatalError `PACKAGE_TOO_LARGE`.
 */
export function encryptPackage(plaintext: Uint8Array, packageKey: Uint8Array): EncryptedPackage {
  if (plaintext.length > MAX_PACKAGE_BYTES) {
    throw new FatalError(
      "PACKAGE_TOO_LARGE",
      `The package has ${plaintext.length} bytes, but the limit is ${MAX_PACKAGE_BYTES}. Make it smaller.`,
    );
  }
  const { leafKey } = derivePackageKeys(packageKey);
  const padded = pad(plaintext, MIN_PACKAGE_CLASS);
  const count = Math.ceil(padded.length / LEAF_PLAINTEXT_BYTES);
  const leaves = Array.from({ length: count }, (_, index) => {
    const chunk = padded.subarray(index * LEAF_PLAINTEXT_BYTES, (index + 1) * LEAF_PLAINTEXT_BYTES);
    const bytes = leafCipher(leafKey, index, count).encrypt(chunk);
    return { cid: cidOf(RAW_CODEC, bytes), bytes };
  });
  const rootBytes = encodeFileRoot(leaves.map(({ cid, bytes }) => ({ cid, size: bytes.length })));
  const rootCid = cidOf(DAG_PB_CODEC, rootBytes);
  return {
    root: digestOf(rootCid),
    cid: rootCid.toString(),
    blocks: [
      { cid: rootCid.toString(), bytes: rootBytes },
      ...leaves.map(({ cid, bytes }) => ({ cid: cid.toString(), bytes })),
    ],
  };
}

/**
 * Size of an encrypted package, as providers price it: that of its leaves.
 *
 * @param pkg Manifest and files.
 * @returns Bytes.
 */
export function encryptedBytes(pkg: Package): number {
  const padded = sizeClass(LENGTH_BYTES + encodePackage(pkg).length, MIN_PACKAGE_CLASS);
  return padded + TAG_BYTES * Math.ceil(padded / LEAF_PLAINTEXT_BYTES);
}

/**
 * Reads the root block of a package from anywhere. Fetch its leaves only after this.
 *
 * @param packageHash From the request.
 * @param bytes Root block.
 * @throws FatalError `PACKAGE_MISMATCH` when the bytes are not this block, `PACKAGE_MALFORMED` when it is no root that
 * `encryptPackage` makes.
 */
export function readPackageRoot(packageHash: Hex, bytes: Uint8Array): PackageRoot {
  return readFileRoot(cidOfPackage(packageHash), bytes, TAG_BYTES + 1);
}

/** Blocks of a package as they were fetched. */
export type FetchedPackage = {
  /** From the request. */
  readonly packageHash: Hex;
  /** Root block. */
  readonly root: Uint8Array;
  /** In the order of the root. */
  readonly leaves: readonly Uint8Array[];
};

/**
 * Decrypts a package from blocks of anywhere.
 *
 * @param fetched Package hash, root block, leaves.
 * @param packageKey 32 bytes.
 * @returns Encoded package; compare its content hash before use, or call {@link openPackage}.
 * @throws FatalError `PACKAGE_MISMATCH` when blocks do not match their CIDs or do not open under the key,
 * `PACKAGE_MALFORMED` when root or padding are malformed.
 */
export function decryptPackage({ packageHash, root, leaves }: FetchedPackage, packageKey: Uint8Array): Uint8Array {
  const read = readPackageRoot(packageHash, root);
  leaves.forEach((bytes, index) => {
    const cid = read.leaves[index];
    if (cid !== undefined && !verifyBlock(cid, bytes)) mismatch(`leaf ${index} does not match its CID`);
  });
  return decryptLeaves(read, leaves, packageKey);
}

function decryptLeaves({ sizes }: PackageRoot, leaves: readonly Uint8Array[], packageKey: Uint8Array): Uint8Array {
  if (leaves.length !== sizes.length) mismatch(`${leaves.length} of ${sizes.length} leaves are there`);
  const { leafKey } = derivePackageKeys(packageKey);
  const chunks = leaves.map((bytes, index) => {
    if (bytes.length !== sizes[index]) mismatch(`leaf ${index} doesn't have the size given in the root`);
    try {
      return leafCipher(leafKey, index, leaves.length).decrypt(bytes);
    } catch (cause) {
      return mismatch(`leaf ${index} can't be decrypted with the key`, cause);
    }
  });
  try {
    return unpad(concatBytes(...chunks), MIN_PACKAGE_CLASS);
  } catch (cause) {
    return malformed("its padding is malformed", cause);
  }
}

/**
 * Decrypts a package, holds it against its content hash, and decodes it. The content hash says more than the CIDs of
 * the leaves, which whoever fetched them has compared: they aren't hashed again.
 *
 * @param fetched Package hash, content hash, root block, leaves.
 * @param packageKey 32 bytes.
 * @throws FatalError `PACKAGE_MISMATCH`, `PACKAGE_MALFORMED`.
 */
export function openPackage(fetched: FetchedPackage & { readonly contentHash: Hex }, packageKey: Uint8Array): Package {
  const plaintext = decryptLeaves(readPackageRoot(fetched.packageHash, fetched.root), fetched.leaves, packageKey);
  const { contentKey } = derivePackageKeys(packageKey);
  return (
    openContent(contentKey, plaintext, fetched.contentHash) ?? mismatch("its content isn't what the request names")
  );
}

function leafCipher(leafKey: Uint8Array, index: number, count: number): MessageCipher {
  const isLast = index === count - 1;
  const aad = concatBytes(LEAF_LABEL, bigEndian(index, 4), bigEndian(count, 4), Uint8Array.of(isLast ? 1 : 0));
  return messageCipher(leafKey, bigEndian(index, 12), aad);
}

function mismatch(why: string, cause?: unknown): never {
  throw new FatalError("PACKAGE_MISMATCH", `The package does not match: ${why}.`, { cause });
}

function malformed(why: string, cause?: unknown): never {
  throw new FatalError("PACKAGE_MALFORMED", `The package cannot be used: ${why}.`, { cause });
}
