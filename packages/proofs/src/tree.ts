import { checkOptions, FatalError } from "@quorate/core/internal";
import { assertField, hash } from "@quorate/receipt-check/internal/questions";

/** Children per node. */
export const TREE_ARITY = 8;
/** Levels above the leaves: 8^7 = 2,097,152 leaves. */
export const TREE_DEPTH = 7;

/** A Merkle proof from a leaf to the root. */
export type TreePath = {
  /** The child index from 0 to 7 at each level, lowest level first. These are the base-8 digits of the leaf's index. */
  readonly index: readonly number[];
  /** The other seven children at each level, in their order. */
  readonly siblings: readonly (readonly bigint[])[];
};

/** Options of {@link createTree}. */
export type TreeOptions = {
  /** Levels above the leaves, 1 to 10; the circuits have 7. */
  readonly depth?: number;
};

/**
 * An 8-ary Poseidon Merkle tree of records, with 0 in empty slots. Hashing is deferred until the root or a path is
 * read, so each affected node is hashed once.
 */
export type RecordTree = {
  readonly depth: number;
  /** The number of allocated slots, which is also the next leaf's index. */
  readonly size: number;
  /** Root over all changes so far. */
  readonly root: bigint;
  /** Appends a nonzero leaf, and returns its index. */
  insert(leaf: bigint): number;
  /** Allocates empty slots until there are at least `size`. */
  grow(size: number): void;
  /** Replaces the leaf at an index below `size`. 0 empties the slot. */
  set(index: number, leaf: bigint): void;
  /** Returns the leaf at an index below `size`, or 0 if the slot is empty. */
  get(index: number): bigint;
  /** Returns the Merkle proof for an index below `size`. */
  path(index: number): TreePath;
  /** Returns an independent copy without rehashing. */
  clone(): RecordTree;
};

/** Nodes by level, leaves first, without the empty ones at the end. */
type Levels = readonly bigint[][];

/** The root of an empty subtree at each level. */
const emptyNodes: bigint[] = [0n];
function emptyNode(level: number): bigint {
  for (let next = emptyNodes.length; next <= level; next++) {
    emptyNodes.push(hash(...Array.from({ length: TREE_ARITY }, () => emptyNodes[next - 1] ?? 0n)));
  }
  return emptyNodes[level] ?? 0n;
}

/** Creates an empty tree. */
export function createTree(options: TreeOptions = {}): RecordTree {
  checkOptions("createTree", options, { depth: true });
  const { depth = TREE_DEPTH } = options;
  if (!Number.isInteger(depth) || depth < 1 || depth > 10) throw new RangeError("a tree has 1 to 10 levels");
  return buildTree(Array.from({ length: depth + 1 }, () => []));
}

/**
 * Computes the root from a leaf and its untrusted Merkle proof.
 *
 * @throws FatalError `PATH_INVALID`, `FIELD_OVERFLOW`.
 */
export function pathRoot(leaf: bigint, { index, siblings }: TreePath): bigint {
  checkPath({ index, siblings });
  return siblings.reduce((node, others, level) => hash(...others.toSpliced(index[level] ?? 0, 0, node)), leaf);
}

/**
 * Rejects a malformed Merkle proof.
 *
 * @throws FatalError `PATH_INVALID`, `FIELD_OVERFLOW`.
 */
export function checkPath({ index, siblings }: TreePath): void {
  const whole =
    index.length === siblings.length &&
    index.length > 0 &&
    index.every((digit) => Number.isInteger(digit) && digit >= 0 && digit < TREE_ARITY) &&
    siblings.every((others) => others.length === TREE_ARITY - 1);
  if (!whole) {
    throw new FatalError("PATH_INVALID", "The path needs a digit from 0 to 7 and seven siblings for each level.");
  }
  for (const others of siblings) for (const sibling of others) assertField(sibling, "A sibling in the path");
}

/** Counts the nodes on each level for a number of leaves. */
function nodeCounts(size: number, depth: number): number[] {
  const counts = [size];
  for (let level = 0; level < depth; level++) counts.push(Math.ceil((counts[level] ?? 0) / TREE_ARITY));
  return counts;
}

function buildTree(levels: Levels): RecordTree {
  const depth = levels.length - 1;
  const leaves = levels[0] as bigint[];
  const capacity = TREE_ARITY ** depth;
  /** Indices of the leaves that changed since the last hashing. */
  const dirty = new Set<number>();

  const children = (level: number, parent: number): bigint[] => {
    const nodes = levels[level] as bigint[];
    return Array.from({ length: TREE_ARITY }, (_, n) => nodes[parent * TREE_ARITY + n] ?? emptyNode(level));
  };
  const settle = (): void => {
    let places: ReadonlySet<number> = dirty;
    for (let level = 0; level < depth && places.size > 0; level++) {
      const parents = new Set([...places].map((place) => Math.floor(place / TREE_ARITY)).sort((a, b) => a - b));
      const above = levels[level + 1] as bigint[];
      for (const parent of parents) above[parent] = hash(...children(level, parent));
      places = parents;
    }
    dirty.clear();
  };
  const place = (index: number): number => {
    if (Number.isInteger(index) && index >= 0 && index < leaves.length) return index;
    throw new FatalError("TREE_INDEX", `The tree has ${leaves.length} places, so there's no place number ${index}.`);
  };

  const requireRoom = (size: number): void => {
    if (size <= capacity) return;
    throw new FatalError("TREE_FULL", `The tree holds ${capacity} records and is full. Start a new dataset.`);
  };

  return {
    depth,
    get size(): number {
      return leaves.length;
    },
    get root(): bigint {
      settle();
      return levels[depth]?.[0] ?? emptyNode(depth);
    },
    insert: (leaf) => {
      requireRoom(leaves.length + 1);
      if (leaf === 0n) throw new RangeError("0 stands for an empty place");
      const index = leaves.push(assertField(leaf, "The leaf")) - 1;
      dirty.add(index);
      return index;
    },
    grow: (size) => {
      requireRoom(size);
      // Empty subtrees have known roots, so they need no hashing.
      for (const [level, count] of nodeCounts(size, depth).entries()) {
        const nodes = levels[level] as bigint[];
        while (nodes.length < count) nodes.push(emptyNode(level));
      }
    },
    set: (index, leaf) => {
      leaves[place(index)] = assertField(leaf, "The leaf");
      dirty.add(index);
    },
    get: (index) => leaves[place(index)] ?? 0n,
    path: (index) => {
      let rest = place(index);
      settle();
      const path = { index: [] as number[], siblings: [] as bigint[][] };
      for (let level = 0; level < depth; level++) {
        const digit = rest % TREE_ARITY;
        rest = Math.floor(rest / TREE_ARITY);
        path.index.push(digit);
        path.siblings.push(children(level, rest).toSpliced(digit, 1));
      }
      return path;
    },
    clone: () => {
      settle();
      return buildTree(levels.map((nodes) => [...nodes]));
    },
  };
}
