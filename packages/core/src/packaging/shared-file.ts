import { CID } from "multiformats/cid";
import { concatBytes, equalBytes } from "../bytes.ts";
import { FatalError } from "../errors.ts";
import { type Block, blocksOf, cidOf, DAG_PB_CODEC, isRawCid, MAX_BLOCK_BYTES } from "./block.ts";
import { encodeFileRoot, readFileRoot } from "./file-root.ts";
import type { SharedFile } from "./manifest.ts";
import type { Package } from "./package.ts";

/** Fetches a block from an untrusted source. Bytes that don't match the CID are rejected later. */
export type BlockReader = (cid: string) => Promise<Uint8Array>;

/** An interpreter is shared again for every package and key, and comparing it is faster than hashing it. */
const leafCache = new WeakMap<Uint8Array, readonly Block[]>();

/**
 * Splits a file into public, IPFS-compatible blocks, so that packages can reference it.
 *
 * @returns The reference, and the blocks to upload to relays.
 */
export function shareFile(bytes: Uint8Array): { readonly shared: SharedFile; readonly blocks: readonly Block[] } {
  const leaves = getLeaves(bytes);
  const [first] = leaves;
  if (first !== undefined && leaves.length === 1) {
    return { shared: { cid: first.cid, bytes: bytes.length }, blocks: [first] };
  }
  const root = encodeFileRoot(leaves.map((leaf) => ({ cid: CID.parse(leaf.cid), size: leaf.bytes.length })));
  const cid = cidOf(DAG_PB_CODEC, root).toString();
  return { shared: { cid, bytes: bytes.length }, blocks: [{ cid, bytes: root }, ...leaves] };
}

function getLeaves(bytes: Uint8Array): readonly Block[] {
  const cached = leafCache.get(bytes);
  const isUnchanged = cached?.every((leaf, index) => {
    const start = index * MAX_BLOCK_BYTES;
    const end = index === cached.length - 1 ? bytes.length : start + MAX_BLOCK_BYTES;
    return equalBytes(leaf.bytes, bytes.subarray(start, end));
  });
  if (cached !== undefined && isUnchanged) return cached;

  // A Buffer's slices would change along with it.
  const leaves = blocksOf(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
  leafCache.set(bytes, leaves);
  return leaves;
}

/**
 * Fetches a shared file.
 *
 * @param getBlock Must verify blocks against their CIDs, as the relay client does.
 * @throws FatalError `PACKAGE_MISMATCH` if the size differs from the manifest's, `PACKAGE_MALFORMED`.
 */
export async function readSharedFile({ cid, bytes: length }: SharedFile, getBlock: BlockReader): Promise<Uint8Array> {
  const mismatch = (found: number): FatalError =>
    new FatalError("PACKAGE_MISMATCH", `The package does not match: ${cid} has ${found} bytes, not ${length}.`);
  const block = await getBlock(cid);
  if (isRawCid(cid)) {
    if (block.length !== length) throw mismatch(block.length);
    return block;
  }
  const { leaves, totalBytes } = readFileRoot(cid, block, 1);
  // Check this before fetching anything large.
  if (totalBytes !== length) throw mismatch(totalBytes);
  const parts: Uint8Array[] = [];
  for (const leaf of leaves) parts.push(await getBlock(leaf));
  const bytes = concatBytes(...parts);
  if (bytes.length !== length) throw mismatch(bytes.length);
  return bytes;
}

/**
 * Adds the shared files that a decoded package references.
 *
 * @param read Fetches one file, for example with {@link readSharedFile}.
 */
export async function completePackage(pkg: Package, read: (file: SharedFile) => Promise<Uint8Array>): Promise<Package> {
  const files = new Map(pkg.files);
  for (const [name, file] of Object.entries(pkg.manifest.shared ?? {})) {
    if (!files.has(name)) files.set(name, await read(file));
  }
  return { manifest: pkg.manifest, files };
}
