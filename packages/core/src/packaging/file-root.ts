import { createNode, decode as decodeNode, encode as encodeNode } from "@ipld/dag-pb";
import { UnixFS } from "ipfs-unixfs";
import type { CID } from "multiformats/cid";
import { equalBytes } from "../bytes.ts";
import { FatalError } from "../errors.ts";
import { MAX_BLOCK_BYTES, RAW_CODEC, verifyBlock } from "./block.ts";

/** Maximum leaves per file: 128 MiB plus tags. That's below IPFS's 174 links per node, so one root holds them all. */
const MAX_LEAVES = 129;
/** Maximum size of a root block. */
const MAX_ROOT_BYTES = 16_384;

/** The validated contents of a file's root block. */
export type FileRoot = {
  /** CIDs of the leaves in order. */
  readonly leaves: readonly string[];
  /** Each leaf's size in bytes. */
  readonly sizes: readonly number[];
  /** The total size of all leaves. */
  readonly totalBytes: number;
};

type Link = { readonly cid: CID; readonly size: number };

/** Encodes the root of a file with raw leaves as IPFS does (UnixFS in dag-pb), without names or timestamps. */
export function encodeFileRoot(links: readonly Link[]): Uint8Array {
  const file = new UnixFS({ type: "file", blockSizes: links.map(({ size }) => BigInt(size)) });
  return encodeNode(
    createNode(
      file.marshal(),
      links.map(({ cid, size }) => ({ Name: "", Tsize: size, Hash: cid })),
    ),
  );
}

/**
 * Parses and verifies an untrusted root block. Call it before fetching the leaves.
 *
 * @throws FatalError `PACKAGE_MISMATCH` if the bytes don't match the CID, `PACKAGE_MALFORMED` if {@link encodeFileRoot}
 *   couldn't have produced them.
 */
export function readFileRoot(cid: string, bytes: Uint8Array, minLastLeafBytes: number): FileRoot {
  if (bytes.length > MAX_ROOT_BYTES) return malformed(`its root is larger than ${MAX_ROOT_BYTES} bytes`);
  if (!verifyBlock(cid, bytes)) {
    throw new FatalError("PACKAGE_MISMATCH", "The package does not match: its root is not the block that was named.");
  }
  const links = decodeRoot(bytes);
  if (links.length === 0 || links.length > MAX_LEAVES) return malformed(`it has ${links.length} leaves`);
  links.forEach(({ cid, size }, index) => {
    const isLast = index === links.length - 1;
    const isSized = isLast ? size >= minLastLeafBytes && size <= MAX_BLOCK_BYTES : size === MAX_BLOCK_BYTES;
    if (!isSized) malformed(`leaf ${index} has ${size} bytes`);
    if (!verifiableLeaf(cid)) malformed(`leaf ${index} isn't a raw SHA-256 block`);
  });
  // Require the canonical encoding. Names, timestamps or unknown fields could carry a watermark.
  if (!equalBytes(encodeFileRoot(links), bytes)) return malformed("its root is not in canonical form");
  return {
    leaves: links.map(({ cid }) => cid.toString()),
    sizes: links.map(({ size }) => size),
    totalBytes: links.reduce((sum, { size }) => sum + size, 0),
  };
}

function decodeRoot(bytes: Uint8Array): Link[] {
  try {
    return decodeNode(bytes).Links.map(({ Hash, Tsize }) => ({ cid: Hash, size: Tsize ?? 0 }));
  } catch (cause) {
    return malformed("its root cannot be read", cause);
  }
}

function verifiableLeaf(cid: CID): boolean {
  return cid.version === 1 && cid.code === RAW_CODEC && cid.multihash.code === 0x12 && cid.multihash.size === 32;
}

function malformed(why: string, cause?: unknown): never {
  throw new FatalError("PACKAGE_MALFORMED", `The package cannot be used: ${why}.`, { cause });
}
