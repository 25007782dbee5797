// The Merkle Patricia trie of a block's receipts (yellow paper, appendix D). It's simpler than the general one: no key
// is a prefix of another, so branches have no values, and a receipt has over 32 bytes, so no node is inlined.
import { fromRlp, type Hex, keccak256, numberToHex, toRlp } from "viem";

/** `path` is what remains of the key, with one hex digit per nibble. */
type Entry = { readonly path: string; readonly index: number; readonly value: Hex };

/** An RLP-encoded node, and the nodes that it refers to by hash. A leaf has the index of its receipt instead. */
type TrieNode = {
  readonly encoded: Hex;
  readonly hash: Hex;
  readonly children: readonly TrieNode[];
  readonly index?: number;
};

/** A block's receipt trie. */
export type ReceiptTrie = {
  readonly root: Hex;
  /** The nodes from the root to the leaf of the receipt at this index. */
  prove(index: number): readonly Hex[];
};

const BRANCH_LENGTH = 17;
const NIBBLES = [..."0123456789abcdef"];

/** The first nibble of a path has these bits. */
const PATH_FLAGS = { odd: 1, leaf: 2 } as const;

/** Builds the trie of one or more encoded receipts, in the order of their block. */
export function buildReceiptTrie(receipts: readonly Hex[]): ReceiptTrie {
  const entries = receipts.map((value, index) => ({ path: toRlp(toRlpInteger(index)).slice(2), index, value }));
  const root = buildNode(entries);
  return { root: root.hash, prove: (index) => findPath(root, index) ?? [] };
}

/**
 * Follows an untrusted proof. It only means something if a trusted header has the same root.
 *
 * @returns Undefined unless each node refers to the next, and the last one is a leaf.
 */
export function openProof(nodes: readonly Hex[]): { readonly root: Hex; readonly value: Hex } | undefined {
  const hashes = nodes.map((node) => keccak256(node));
  const decoded = nodes.map(decodeNode);

  const isLinked = hashes.slice(1).every((hash, parent) => decoded[parent]?.children.includes(hash));
  const [root, value] = [hashes[0], decoded.at(-1)?.value];
  return isLinked && root !== undefined && value !== undefined ? { root, value } : undefined;
}

/** An integer as RLP wants it: big-endian, without leading zero bytes. */
export function toRlpInteger(value: number | Hex): Hex {
  const digits = BigInt(value) === 0n ? "" : numberToHex(BigInt(value)).slice(2);
  return `0x${digits.length % 2 === 0 ? "" : "0"}${digits}`;
}

function buildNode(entries: readonly Entry[]): TrieNode {
  const first = entries[0] as Entry;
  if (entries.length === 1) {
    const leaf = toNode([encodePath(first.path, PATH_FLAGS.leaf), first.value], []);
    return { ...leaf, index: first.index };
  }

  const shared = [...first.path].findIndex((nibble, at) => entries.some(({ path }) => path[at] !== nibble));
  if (shared > 0) {
    const child = buildNode(dropNibbles(entries, shared));
    return toNode([encodePath(first.path.slice(0, shared), 0), child.hash], [child]);
  }

  const slots = NIBBLES.map((nibble) => {
    const below = entries.filter(({ path }) => path[0] === nibble);
    return below.length === 0 ? undefined : buildNode(dropNibbles(below, 1));
  });
  const children = slots.filter((child) => child !== undefined);
  return toNode([...slots.map((child) => child?.hash ?? "0x"), "0x"], children);
}

function dropNibbles(entries: readonly Entry[], count: number): readonly Entry[] {
  return entries.map((entry) => ({ ...entry, path: entry.path.slice(count) }));
}

function encodePath(path: string, flags: number): Hex {
  return path.length % 2 === 0 ? `0x${flags}0${path}` : `0x${flags | PATH_FLAGS.odd}${path}`;
}

function toNode(items: readonly Hex[], children: readonly TrieNode[]): TrieNode {
  const encoded = toRlp(items);
  return { encoded, hash: keccak256(encoded), children };
}

function findPath(node: TrieNode, index: number): readonly Hex[] | undefined {
  if (node.index === index) return [node.encoded];

  for (const child of node.children) {
    const below = findPath(child, index);
    if (below !== undefined) return [node.encoded, ...below];
  }
  return undefined;
}

/** A node has either children or a value. A malformed one has neither. */
function decodeNode(node: Hex): { readonly children: readonly unknown[]; readonly value?: Hex } {
  let items: unknown;
  try {
    items = fromRlp(node);
  } catch {
    return { children: [] };
  }

  if (!Array.isArray(items) || items.some(Array.isArray)) return { children: [] };
  if (items.length === BRANCH_LENGTH) return { children: items };
  if (items.length !== 2) return { children: [] };

  const [path, target] = items as [Hex, Hex];
  const isLeaf = (Number(path[2]) & PATH_FLAGS.leaf) !== 0;
  return isLeaf ? { children: [], value: target } : { children: [target] };
}
