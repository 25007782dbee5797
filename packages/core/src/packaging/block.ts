import { CID } from "multiformats/cid";
import * as digest from "multiformats/hashes/digest";
import type { Hex } from "viem";
import { equalBytes, hex, key32 } from "../bytes.ts";
import { sha256 } from "../crypto/bulk-crypto.ts";

/** A content-addressed block of bytes. */
export type Block = {
  /** CID version 1 in base32. */
  readonly cid: string;
  readonly bytes: Uint8Array;
};

/** Maximum block size: 1 MiB, the size of an IPFS chunk. */
export const MAX_BLOCK_BYTES = 1_048_576;

/** Multicodec of raw bytes. */
export const RAW_CODEC = 0x55;
/** Multicodec of dag-pb. */
export const DAG_PB_CODEC = 0x70;
const SHA2_256 = 0x12;

/**
 * Computes a version 1 CID with SHA-256.
 *
 * @param codec {@link RAW_CODEC} or {@link DAG_PB_CODEC}.
 */
export function cidOf(codec: number, bytes: Uint8Array): CID {
  return CID.createV1(codec, digest.create(SHA2_256, sha256(bytes)));
}

/** Splits bytes into raw blocks of at most 1 MiB. Empty input gives one empty block. */
export function blocksOf(bytes: Uint8Array): Block[] {
  const blocks: Block[] = [];
  for (let start = 0; start === 0 || start < bytes.length; start += MAX_BLOCK_BYTES) {
    const leaf = bytes.slice(start, start + MAX_BLOCK_BYTES);
    blocks.push({ cid: cidOf(RAW_CODEC, leaf).toString(), bytes: leaf });
  }
  return blocks;
}

/** Checks for a canonical CID of the supported kind: version 1, base32, SHA-256, and raw or dag-pb. */
export function isCid(cid: string): boolean {
  return parseCid(cid) !== undefined;
}

/** Checks whether a valid CID refers to raw bytes rather than a file root. */
export function isRawCid(cid: string): boolean {
  return parseCid(cid)?.code === RAW_CODEC;
}

/** Checks whether untrusted bytes match a CID. False for a malformed CID, or a block over 1 MiB. */
export function verifyBlock(cid: string, bytes: Uint8Array): boolean {
  const parsed = parseCid(cid);
  return parsed !== undefined && bytes.length <= MAX_BLOCK_BYTES && equalBytes(parsed.multihash.digest, sha256(bytes));
}

/**
 * Like {@link verifyBlock}, but hashes off the calling thread if WebCrypto is available. Browsers don't offer it over
 * plain HTTP. Don't modify `bytes` until it resolves.
 */
export async function verifyBlockAsync(cid: string, bytes: Uint8Array): Promise<boolean> {
  const { subtle } = globalThis.crypto as Partial<Crypto>;
  if (subtle === undefined) return verifyBlock(cid, bytes);
  const parsed = parseCid(cid);
  if (parsed === undefined || bytes.length > MAX_BLOCK_BYTES) return false;
  const found = await subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>);
  return equalBytes(parsed.multihash.digest, new Uint8Array(found));
}

/** Returns the root CID for a request's `packageHash`. */
export function cidOfPackage(packageHash: Hex): string {
  return CID.createV1(DAG_PB_CODEC, digest.create(SHA2_256, key32(packageHash, "The package hash"))).toString();
}

/** Returns the CID of the raw block that has this SHA-256. */
export function cidOfRawHash(hash: Hex): string {
  return CID.createV1(RAW_CODEC, digest.create(SHA2_256, key32(hash, "The block's hash"))).toString();
}

/** Extracts the SHA-256 digest from a parsed CID. */
export function digestOf(cid: CID): Hex {
  return hex(cid.multihash.digest);
}

function parseCid(cid: string): CID | undefined {
  // 59 characters: base32 of version, codec, hash code, length and 32 bytes.
  if (!/^b[a-z2-7]{58}$/.test(cid)) return undefined;
  try {
    const parsed = CID.parse(cid);
    const isKnown =
      parsed.version === 1 &&
      (parsed.code === RAW_CODEC || parsed.code === DAG_PB_CODEC) &&
      parsed.multihash.code === SHA2_256 &&
      parsed.multihash.size === 32 &&
      parsed.toString() === cid;
    return isKnown ? parsed : undefined;
  } catch {
    return undefined;
  }
}
