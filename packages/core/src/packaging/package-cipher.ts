import type { Hex } from "viem";
import { bigEndian, concatBytes, utf8 } from "../bytes.ts";
import { type MessageCipher, messageCipher } from "../crypto/bulk-crypto.ts";
import { derivePackageKeys } from "../crypto/keys.ts";
import { LENGTH_BYTES, pad, sizeClass, unpad } from "../crypto/padding.ts";
import { FatalError } from "../errors.ts";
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
import { openContent } from "./content-hash.ts";
import { encodeFileRoot, type FileRoot, readFileRoot } from "./file-root.ts";
import { encodePackage, MAX_PACKAGE_BYTES, type Package } from "./package.ts";

const TAG_BYTES = 16;
/** Plaintext of a full leaf: with its tag the leaf has exactly 1 MiB. */
const LEAF_PLAINTEXT_BYTES = MAX_BLOCK_BYTES - TAG_BYTES;
/** Minimum size of a padded package, in bytes. */
const MIN_PACKAGE_CLASS = 4_096;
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

/** The validated contents of a package's root block. */
export type PackageRoot = FileRoot;

/**
 * Encrypts an encoded package into content-addressed blocks. It's padded to a size class and split into leaves, each
 * encrypted with ChaCha20-Poly1305 under the leaf key. The nonce is the leaf's index, and the associated data are the
 * index and leaf count, so a dropped, moved or repeated leaf fails to decrypt. The root is a UnixFS file over raw
 * leaves. For two or more leaves, it has the CID that `ipfs add --cid-version=1 --raw-leaves --chunker=size-1048576`
 * gives for the ciphertext.
 *
 * Warning: never reuse a package key. Two packages under one key reveal how they differ.
 *
 * @param plaintext From `encodePackage`.
 * @param packageKey From `generatePackageKey`.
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

/** Returns the size in bytes that providers charge for: the total of the encrypted leaves. */
export function encryptedBytes(pkg: Package): number {
  const padded = sizeClass(LENGTH_BYTES + encodePackage(pkg).length, MIN_PACKAGE_CLASS);
  return padded + TAG_BYTES * Math.ceil(padded / LEAF_PLAINTEXT_BYTES);
}

/**
 * Parses and verifies a package's untrusted root block. Call it before fetching the leaves.
 *
 * @throws FatalError `PACKAGE_MISMATCH` if the bytes don't match the hash, `PACKAGE_MALFORMED` if `encryptPackage`
 *   couldn't have produced them.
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
 * Decrypts a package from untrusted blocks.
 *
 * @returns The encoded package. Verify its content hash before use, or call {@link openPackage} instead.
 * @throws FatalError `PACKAGE_MISMATCH` if blocks don't match their CIDs or don't decrypt, `PACKAGE_MALFORMED` for a
 *   malformed root or padding.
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
 * Decrypts a package, verifies its content hash, and decodes it. It doesn't rehash the leaves: the fetcher has checked
 * their CIDs, and the content hash is the stronger check.
 *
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
