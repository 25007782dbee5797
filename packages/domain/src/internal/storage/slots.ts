import { randomBytes, randomInt } from "node:crypto";
import { FatalError } from "@quorate/core";
import { TREE_ARITY, TREE_DEPTH } from "@quorate/proofs/internal";
import type { State } from "./state.ts";

/** A change of one slot. The leaves are decimal, as stored. */
export type LeafChange = { readonly slot: number; readonly before: string; readonly after: string };

/** The changes that lead to a dataset's next tree. */
export type Placement = {
  /** The number of slots that new leaves were drawn from. */
  readonly size: number;
  readonly records: readonly RecordChange[];
  /**
   * A leaf that no record hashes to. Without it, a root could return to an earlier value, and tell an asker that the
   * record which was added for their check has changed.
   */
  readonly random: LeafChange;
};

type RecordChange = LeafChange & { readonly id: number; readonly subjectId: number; readonly isNew: boolean };
type PendingRow = Omit<RecordChange, "slot" | "isNew"> & { readonly slot: number | null };
type Layout = { readonly size: number; readonly randomSlot: number | null; readonly randomLeaf: string | null };

/** Where the leaves are in their dataset's Merkle tree. */
export type Slots = {
  /** The number of records whose leaf differs from the tree. */
  pending(datasetId: number): number;
  /**
   * Reads all pending leaves at once, and draws slots for the new ones. It writes nothing, and yields wherever it may
   * be paused.
   *
   * @throws FatalError `TREE_FULL`.
   */
  plan(datasetId: number): Generator<void, Placement>;
  /** Whether a record that the placement adds to the tree has been removed since. */
  isStale(datasetId: number, placement: Placement): boolean;
  /** Stores a placement. Records that have changed again stay pending. Call it in a transaction. */
  place(datasetId: number, placement: Placement): void;
  /** The leaves of the latest tree. */
  leaves(datasetId: number): Iterable<{ readonly slot: number; readonly leaf: bigint }>;
};

/** The leaf of an empty slot. */
const EMPTY = "0";
const CAPACITY = TREE_ARITY ** TREE_DEPTH;
/** Even a small dataset gets this many slots, so that records are rarely adjacent. */
const MIN_SLOTS = 4_096;
/** The most that always fits into a field element. */
const RANDOM_BYTES = 31;
/** Spelled as in the index `record_pending`, which SQLite wouldn't use otherwise. */
const IS_PENDING = "coalesce(leaf, '0') <> coalesce(placed, '0')";

/** Opens a state's slots. */
export function createSlots({ db }: Pick<State, "db">): Slots {
  const countPending = db.prepare(`SELECT count(*) AS n FROM record WHERE dataset_id = ? AND ${IS_PENDING}`);
  const selectPending = db.prepare(
    `SELECT id, subject_id AS subjectId, slot, coalesce(placed, '0') AS before, coalesce(leaf, '0') AS after
     FROM record WHERE dataset_id = ? AND ${IS_PENDING} ORDER BY id`,
  );
  const countTaken = db.prepare("SELECT count(*) AS n FROM record WHERE dataset_id = ? AND slot IS NOT NULL");
  const selectTaken = db.prepare("SELECT 1 FROM record WHERE dataset_id = ? AND slot = ?");
  // A deleted record's ID can be given to another.
  const selectKept = db.prepare(
    "SELECT 1 FROM record WHERE id = ? AND dataset_id = ? AND subject_id = ? AND slot IS ? AND leaf <> '0'",
  );
  const setSlot = db.prepare("UPDATE record SET slot = ?, placed = ? WHERE id = ?");
  const setPlaced = db.prepare("UPDATE record SET placed = ? WHERE id = ?");
  const selectLayout = db.prepare(
    "SELECT size, random_slot AS randomSlot, random_leaf AS randomLeaf FROM dataset WHERE id = ?",
  );
  const setLayout = db.prepare("UPDATE dataset SET size = ?, random_slot = ?, random_leaf = ? WHERE id = ?");
  const selectLeaves = db.prepare(
    "SELECT slot, placed FROM record WHERE dataset_id = ? AND slot IS NOT NULL ORDER BY slot",
  );

  /** A fifth of all slots stays free, so that even a single new record gets a random one. */
  const getMinSize = (datasetId: number, added: number): number => {
    const records = (countTaken.get(datasetId)?.n as number) + added;
    // The random leaf takes a slot too.
    if (records >= CAPACITY)
      throw new FatalError("TREE_FULL", `The dataset holds ${CAPACITY - 1} records and is full. Start a new one.`);

    return Math.min(CAPACITY, Math.max(MIN_SLOTS, Math.ceil(records * 1.25)));
  };

  return {
    pending: (datasetId) => countPending.get(datasetId)?.n as number,
    *plan(datasetId) {
      const layout = selectLayout.get(datasetId) as Layout;
      const rows = selectPending.all(datasetId) as PendingRow[];
      const added = rows.filter(({ slot }) => slot === null).length;
      const needsSlots = added > 0 || layout.randomSlot === null;
      const size = needsSlots ? Math.max(layout.size, getMinSize(datasetId, added)) : layout.size;

      // Subjects can see neighboring leaves change, so slots in import order would reveal whose they are.
      const drawn = new Set<number | null>([layout.randomSlot]);
      const drawSlot = (): number => {
        for (;;) {
          const slot = randomInt(size);
          if (drawn.has(slot) || selectTaken.get(datasetId, slot) !== undefined) continue;

          drawn.add(slot);
          return slot;
        }
      };

      const random: LeafChange = {
        slot: layout.randomSlot ?? drawSlot(),
        before: layout.randomLeaf ?? EMPTY,
        after: BigInt(`0x${randomBytes(RANDOM_BYTES).toString("hex")}`).toString(),
      };

      const records: RecordChange[] = [];
      for (const { id, subjectId, slot, before, after } of rows) {
        records.push({ id, subjectId, slot: slot ?? drawSlot(), before, after, isNew: slot === null });
        yield;
      }
      return { size, records, random };
    },
    isStale: (datasetId, { records }) =>
      records.some(
        ({ id, subjectId, slot, before, isNew }) =>
          before === EMPTY && selectKept.get(id, datasetId, subjectId, isNew ? null : slot) === undefined,
      ),
    place(datasetId, { size, records, random }) {
      for (const { id, slot, after, isNew } of records) {
        if (isNew) setSlot.run(slot, after, id);
        else setPlaced.run(after, id);
      }
      setLayout.run(size, random.slot, random.after, datasetId);
    },
    *leaves(datasetId) {
      for (const { slot, placed } of selectLeaves.iterate(datasetId))
        yield { slot: slot as number, leaf: BigInt((placed as string | null) ?? EMPTY) };

      const { randomSlot, randomLeaf } = selectLayout.get(datasetId) as Layout;
      if (randomSlot !== null) yield { slot: randomSlot, leaf: BigInt(randomLeaf ?? EMPTY) };
    },
  };
}
