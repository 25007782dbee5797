import { inTransaction, onRollback } from "@quorate/chain/internal/sqlite";
import { FatalError, type Logger } from "@quorate/core";
import { createTree, type RecordTree, TREE_ARITY } from "@quorate/proofs/internal";
import type { RootState } from "../chain/chain-reader.ts";
import type { Dataset } from "../context.ts";
import type { Pacer } from "../pacer.ts";
import { createSlots, type LeafChange, type Placement } from "./slots.ts";
import type { State } from "./state.ts";

/** A Merkle root and its on-chain status. */
export type Publication = {
  readonly id: number;
  readonly root: bigint;
  /** In Unix seconds. */
  readonly madeAt: number;
  /** The number of records whose leaf changed since the previous root. */
  readonly changes: number;
  /** Key of the transaction in the outbox. */
  readonly outboxKey: string;
  /** Chain time in Unix seconds. Absent until it's final. */
  readonly publishedAt?: number | undefined;
  readonly supersededAt?: number | undefined;
  readonly revoked: boolean;
};

/** Queues a root's publication in the outbox under this key. */
export type SendRoot = (outboxKey: string, root: bigint) => void;

/** A dataset's current root on the finalized chain. Doesn't build a tree. */
export function getCurrentRoot(db: State["db"], datasetId: number): bigint | undefined {
  const row = db
    .prepare(
      `SELECT root FROM publication WHERE dataset_id = ? AND published_at IS NOT NULL AND superseded_at IS NULL
       AND revoked = 0 ORDER BY id DESC LIMIT 1`,
    )
    .get(datasetId);
  return row === undefined ? undefined : BigInt(row.root as string);
}

/** The datasets' Merkle trees: the latest, and those that can still be queried. */
export type Publications = {
  /** The number of records whose leaf differs from the latest tree. */
  pending(datasetId: number): number;
  /** The latest publication. */
  last(datasetId: number): Publication | undefined;
  /** The current one on the finalized chain. */
  current(datasetId: number): Publication | undefined;
  /** The roots whose trees are still kept. */
  listRoots(datasetId: number): readonly bigint[];
  /** A root's tree, if it can be queried at this time: it's current or in its grace period, and not revoked. */
  findQueryable(datasetId: number, root: bigint, now: number, graceS: number): QueryableTree | undefined;
  /**
   * Builds a new tree with all changes, and atomically queues its root.
   *
   * @returns Undefined if nothing changed, or if the last publication isn't on chain yet.
   */
  publish(datasetId: number, now: number, send: SendRoot): Publication | undefined;
  /**
   * Like `publish`, but lets other work run while it hashes. The root has the records as they were at one moment, and
   * later changes stay pending.
   */
  publishInSlices(datasetId: number, now: number, send: SendRoot, pacer: Pacer): Promise<Publication | undefined>;
  /** Publishes a new root even if no record changed, because the chain has one that this state lacks. */
  reclaim(datasetId: number, now: number, send: SendRoot): Publication;
  /** Queues the newest root again, because its transaction failed. */
  resend(datasetId: number, send: SendRoot): void;
  /** Records that someone published a root on the finalized chain. */
  published(datasetId: number, root: bigint, at: number): void;
  /** Records that a root was revoked on the finalized chain. */
  revoked(datasetId: number, root: bigint): void;
  /** Records a root's state on the finalized chain, in place of events that weren't read. */
  checked(datasetId: number, root: bigint, state: RootState): void;
  /** Drops trees that can no longer be queried. */
  prune(datasetId: number, now: number, graceS: number): void;
};

/** A tree that can be queried. */
export type QueryableTree = {
  readonly tree: RecordTree;
  /** When the chain stops accepting questions about it, in Unix seconds. Undefined while it's current. */
  readonly until?: number | undefined;
};

/** A dataset's trees in memory. */
type Trees = {
  latest: RecordTree;
  readonly byRoot: Map<bigint, RecordTree>;
  /** The publications before this ID are pruned. */
  oldestId: number;
};

/** The next tree, hashed but not stored. */
type Draft = {
  /** The tree that it was copied from. */
  readonly base: RecordTree;
  readonly tree: RecordTree;
  readonly placement: Placement;
  /** In slot order. */
  readonly changes: readonly LeafChange[];
};

/** How many parents of changed leaves are hashed between pauses. Each step also hashes their paths to the root. */
const PARENTS_PER_STEP = 24;

/** Whether a tree has a leaf in a slot. */
export function isPlaced(tree: RecordTree, slot: number | undefined, leaf: bigint): boolean {
  return slot !== undefined && slot < tree.size && tree.get(slot) === leaf;
}

/**
 * Builds a state's Merkle trees. Nodes are hashed once, and earlier trees are copies with the changes undone.
 *
 * @throws FatalError `STATE_CORRUPT` if the leaves don't match the latest root.
 */
export function createPublications(
  { db }: Pick<State, "db">,
  datasets: readonly Dataset[],
  logger: Logger,
): Publications {
  const slots = createSlots({ db });
  const selectSince = db.prepare("SELECT * FROM publication WHERE dataset_id = ? AND id >= ? ORDER BY id DESC");
  const selectLast = db.prepare("SELECT * FROM publication WHERE dataset_id = ? ORDER BY id DESC LIMIT 1");
  const selectCurrent = db.prepare(
    `SELECT * FROM publication WHERE dataset_id = ? AND published_at IS NOT NULL AND superseded_at IS NULL AND revoked = 0
     ORDER BY id DESC LIMIT 1`,
  );
  const selectByRoot = db.prepare(
    "SELECT * FROM publication WHERE dataset_id = ? AND root = ? ORDER BY id DESC LIMIT 1",
  );
  const insert = db.prepare(
    "INSERT INTO publication (dataset_id, root, made_at, changes, outbox_key) VALUES (?, ?, ?, ?, ?)",
  );
  const insertChange = db.prepare("INSERT INTO leaf_change VALUES (?, ?, ?, ?)");
  const selectChanges = db.prepare("SELECT slot, before FROM leaf_change WHERE publication_id = ?");
  const setKey = db.prepare("UPDATE publication SET outbox_key = ? WHERE id = ?");
  const supersede = db.prepare(
    "UPDATE publication SET superseded_at = ? WHERE dataset_id = ? AND published_at IS NOT NULL AND " +
      "superseded_at IS NULL",
  );
  const supersedeRoot = db.prepare(
    `UPDATE publication SET superseded_at = ? WHERE dataset_id = ? AND root = ? AND published_at IS NOT NULL
     AND superseded_at IS NULL`,
  );
  const selectPublishedAt = db.prepare(
    "SELECT max(published_at) AS at FROM publication WHERE dataset_id = ? AND root = ?",
  );
  const setPublished = db.prepare("UPDATE publication SET published_at = ?, superseded_at = NULL WHERE id = ?");
  const setRevoked = db.prepare("UPDATE publication SET revoked = 1 WHERE dataset_id = ? AND root = ?");
  const dropChanges = db.prepare(
    `DELETE FROM leaf_change WHERE publication_id IN
     (SELECT id FROM publication WHERE dataset_id = ? AND id BETWEEN ? AND ?)`,
  );

  const trees = new Map<number, Trees>();
  const read = (row: Record<string, unknown> | undefined): Publication | undefined =>
    row === undefined
      ? undefined
      : {
          id: row.id as number,
          root: BigInt(row.root as string),
          madeAt: row.made_at as number,
          changes: row.changes as number,
          outboxKey: row.outbox_key as string,
          publishedAt: (row.published_at as number | null) ?? undefined,
          supersededAt: (row.superseded_at as number | null) ?? undefined,
          revoked: row.revoked === 1,
        };
  const treesOf = (datasetId: number): Trees => {
    const found = trees.get(datasetId);
    if (found === undefined) throw new RangeError(`there is no dataset ${datasetId}`);
    return found;
  };
  const last = (datasetId: number): Publication | undefined => read(selectLast.get(datasetId));

  const build = (dataset: Dataset): Trees => {
    const latest = createTree();
    for (const { slot, leaf } of slots.leaves(dataset.id)) {
      latest.grow(slot + 1);
      latest.set(slot, leaf);
    }
    const lastRoot = last(dataset.id)?.root;
    if (lastRoot !== undefined && lastRoot !== latest.root) throw damaged(dataset);

    const held: Trees = { latest, byRoot: new Map(), oldestId: 0 };
    let tree = latest;
    for (const { id } of selectSince.iterate(dataset.id, 0)) {
      // Reading the root hashes the tree now, so that no request has to.
      held.byRoot.set(tree.root, tree);
      held.oldestId = id as number;

      const changes = selectChanges.all(held.oldestId);
      // Earlier trees were pruned and can't be queried.
      if (changes.length === 0) break;

      tree = tree.clone();
      for (const { slot, before } of changes) {
        // The slot's record may have been deleted since.
        tree.grow((slot as number) + 1);
        tree.set(slot as number, BigInt(before as string));
      }
    }
    return held;
  };
  for (const dataset of datasets) trees.set(dataset.id, build(dataset));

  const isDue = (datasetId: number): boolean => {
    const before = last(datasetId);
    const isWaiting = before !== undefined && before.publishedAt === undefined;
    return !isWaiting && slots.pending(datasetId) > 0;
  };

  /** Yields wherever it may be paused. */
  function* buildDraft(datasetId: number): Generator<void, Draft> {
    const base = treesOf(datasetId).latest;
    const placement = yield* slots.plan(datasetId);
    const changes = [...placement.records, placement.random].sort((a, b) => a.slot - b.slot);

    const tree = base.clone();
    tree.grow((changes.at(-1) as LeafChange).slot + 1);
    yield* applyChanges(tree, changes);
    return { base, tree, placement, changes };
  }

  const commit = (datasetId: number, draft: Draft, now: number, send: SendRoot): Publication => {
    const { base, tree, placement, changes } = draft;
    const { root } = tree;
    const held = treesOf(datasetId);

    return inTransaction(db, () => {
      slots.place(datasetId, placement);

      const id = Number(insert.run(datasetId, root.toString(), now, placement.records.length, "").lastInsertRowid);
      const outboxKey = `publish/${id}`;
      setKey.run(outboxKey, id);
      for (const { slot, before, after } of changes) insertChange.run(id, slot, before, after);
      send(outboxKey, root);

      held.latest = tree;
      held.byRoot.set(root, tree);
      onRollback(db, () => {
        held.latest = base;
        held.byRoot.delete(root);
      });
      return last(datasetId) as Publication;
    });
  };

  const publishNow = (datasetId: number, now: number, send: SendRoot): Publication =>
    commit(datasetId, runAtOnce(buildDraft(datasetId)), now, send);

  return {
    pending: slots.pending,
    last,
    current: (datasetId) => read(selectCurrent.get(datasetId)),
    listRoots: (datasetId) => [...treesOf(datasetId).byRoot.keys()],
    findQueryable(datasetId, root, now, graceS) {
      const publication = read(selectByRoot.get(datasetId, root.toString()));
      const tree = treesOf(datasetId).byRoot.get(root);
      if (publication?.publishedAt === undefined || publication.revoked || tree === undefined) return undefined;
      const { supersededAt } = publication;
      if (supersededAt === undefined) return { tree };
      const until = supersededAt + graceS;
      return now <= until ? { tree, until } : undefined;
    },
    publish: (datasetId, now, send) => (isDue(datasetId) ? publishNow(datasetId, now, send) : undefined),
    async publishInSlices(datasetId, now, send, pacer) {
      while (isDue(datasetId)) {
        const draft = await runInSlices(buildDraft(datasetId), pacer);
        const isOvertaken = draft.base !== treesOf(datasetId).latest;
        if (!isOvertaken && !slots.isStale(datasetId, draft.placement)) return commit(datasetId, draft, now, send);
      }
      return undefined;
    },
    reclaim: publishNow,
    resend(datasetId, send) {
      const publication = last(datasetId);
      if (publication === undefined || publication.publishedAt !== undefined) return;
      const [, id = "", round = "0"] = publication.outboxKey.split("/");
      const outboxKey = `publish/${id}/${Number(round) + 1}`;
      inTransaction(db, () => {
        setKey.run(outboxKey, publication.id);
        send(outboxKey, publication.root);
      });
    },
    published(datasetId, root, at) {
      const publication = read(selectByRoot.get(datasetId, root.toString()));
      supersede.run(at, datasetId);
      if (publication === undefined) logger.error("root_unknown", { datasetId, root: root.toString() });
      else setPublished.run(at, publication.id);
    },
    revoked: (datasetId, root) => void setRevoked.run(datasetId, root.toString()),
    checked(datasetId, root, { publishedAt, supersededAt, revoked }) {
      const key = [datasetId, root.toString()] as const;
      const latest = read(selectByRoot.get(...key));
      if (latest === undefined || publishedAt === 0) return;

      // A database may have the same root twice, and the chain may still show its first publication.
      if (publishedAt !== selectPublishedAt.get(...key)?.at) {
        supersedeRoot.run(publishedAt, ...key);
        setPublished.run(publishedAt, latest.id);
      }
      if (supersededAt !== 0) supersedeRoot.run(supersededAt, ...key);
      if (revoked) setRevoked.run(...key);
    },
    prune(datasetId, now, graceS) {
      const held = treesOf(datasetId);
      const isOver = ({ supersededAt, revoked }: Publication): boolean =>
        revoked || (supersededAt !== undefined && supersededAt + graceS < now);
      const kept = selectSince
        .all(datasetId, held.oldestId)
        .map((row) => read(row) as Publication)
        .filter((publication, index) => index === 0 || !isOver(publication));

      const roots = new Set(kept.map(({ root }) => root));
      for (const root of held.byRoot.keys()) if (!roots.has(root)) held.byRoot.delete(root);

      // The oldest kept publication's changes would only restore a pruned tree.
      const oldestId = kept.at(-1)?.id ?? held.oldestId;
      dropChanges.run(datasetId, held.oldestId, oldestId);
      held.oldestId = oldestId;
    },
  };
}

/** Sets leaves and hashes the tree in steps. In slot order, neighbors share their hashes. */
function* applyChanges(tree: RecordTree, changes: readonly LeafChange[]): Generator<void, void> {
  const parents = new Set<number>();

  for (const { slot, after } of changes) {
    const parent = Math.floor(slot / TREE_ARITY);
    if (parents.size === PARENTS_PER_STEP && !parents.has(parent)) {
      // Reading the root hashes the changes so far.
      void tree.root;
      parents.clear();
      yield;
    }

    parents.add(parent);
    tree.set(slot, BigInt(after));
  }
}

function runAtOnce<T>(steps: Generator<void, T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

async function runInSlices<T>(steps: Generator<void, T>, pacer: Pacer): Promise<T> {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    if (pacer.isDue()) await pacer.pause();
  }
}

function damaged({ definition }: Dataset): FatalError {
  return new FatalError(
    "STATE_CORRUPT",
    `The records of "${definition.name}" don't match the last published root. Restore a backup.`,
  );
}
