// Makes an import atomic without one long transaction. Its changes are staged, committed by a single row, and then
// written a few people at a time. An answer is about one person, so it's from before the import or from after it.
import { inTransaction } from "@quorate/chain/internal/sqlite";
import { systemClock, unixSeconds } from "@quorate/core/internal";
import type { Dataset } from "../context.ts";
import { createPacer, type Pacer } from "../pacer.ts";
import type { State } from "../storage/state.ts";
import { createChangeWriter, type SubjectChange } from "./changes.ts";

/** What an import will change. */
export type ImportPlan = {
  readonly dataset: Dataset;
  /** Each item is written in one transaction, so it has all references of a person. */
  readonly changes: Iterable<readonly SubjectChange[]>;
  /** Stores what the import says about its dataset as a whole. */
  onCommit(): void;
};

/** The row whose presence commits the others. */
const COMMIT_LINE = 0;
/** Subjects that are encrypted together. */
const CHUNK_SUBJECTS = 50;

/**
 * Stages and commits a plan. {@link finishImport} then writes it.
 *
 * @throws If the pacer's signal is aborted. Nothing has changed then.
 */
export async function commitImport(state: State, plan: ImportPlan, pacer: Pacer): Promise<void> {
  const { db, vault } = state;
  const insert = db.prepare("INSERT INTO staged (line, body) VALUES (?, ?)");
  const stage = (line: number, value: unknown): void => void insert.run(line, vault.seal(`staged/${line}`, value));
  const chunks = listChunks(plan.changes);
  let lines = 0;

  const stageNext = (): boolean => {
    const { done, value } = chunks.next();
    if (done) return false;

    lines += 1;
    stage(lines, value);
    return true;
  };
  try {
    await runInSlices(state, pacer, stageNext);
    inTransaction(db, () => {
      stage(COMMIT_LINE, plan.dataset.id);
      plan.onCommit();
    });
  } catch (error) {
    if (db.isOpen) db.exec("DELETE FROM staged");
    throw error;
  }
}

/** Writes the rest of a committed import, or discards one that wasn't committed. */
export async function finishImport(
  state: State,
  datasets: readonly Dataset[],
  pacer: Pacer = createPacer(),
  onProgress?: (subjects: number) => void,
): Promise<void> {
  await runInSlices(state, pacer, createChunkWriter(state, datasets, onProgress));
}

/** Like {@link finishImport}, for a state that serves nobody yet. */
export function recoverImport(state: State, datasets: readonly Dataset[]): void {
  const writeNext = createChunkWriter(state, datasets);
  inTransaction(state.db, () => {
    while (writeNext());
  });
}

/** Lists what's left of a committed import. */
export function readCommitted(state: State): {
  readonly datasetId?: number;
  readonly changes: readonly SubjectChange[];
} {
  const [first, ...chunks] = state.db.prepare("SELECT line, body FROM staged ORDER BY line").all();
  if (first?.line !== COMMIT_LINE) return { changes: [] };
  return { datasetId: openLine(state, first), changes: chunks.flatMap((row) => openLine<SubjectChange[]>(state, row)) };
}

function openLine<T>({ vault }: State, { line, body }: Record<string, unknown>): T {
  return vault.open(`staged/${line}`, body as Uint8Array);
}

/** The function writes one chunk, and returns false if none was left. */
function createChunkWriter(
  state: State,
  datasets: readonly Dataset[],
  onProgress?: (subjects: number) => void,
): () => boolean {
  const { db } = state;
  const selectNext = db.prepare("SELECT line, body FROM staged WHERE line >= ? ORDER BY line LIMIT 1");
  const drop = db.prepare("DELETE FROM staged WHERE line = ?");

  const first = selectNext.get(COMMIT_LINE);
  const dataset = first?.line === COMMIT_LINE ? datasets.find(({ id }) => id === openLine(state, first)) : undefined;
  const write = dataset && createChangeWriter(state, datasets, dataset, unixSeconds(systemClock));
  let written = 0;

  return () => {
    const row = selectNext.get(COMMIT_LINE + 1);
    drop.run((row?.line as number | undefined) ?? COMMIT_LINE);
    if (row === undefined || write === undefined) return row !== undefined;

    const changes = openLine<readonly SubjectChange[]>(state, row);
    for (const change of changes) write(change);
    written += changes.length;
    onProgress?.(written);
    return true;
  };
}

/** Repeats a step until it returns false, with one transaction for each time slice. */
async function runInSlices({ db }: State, pacer: Pacer, step: () => boolean): Promise<void> {
  let hasMore = true;
  while (hasMore) {
    inTransaction(db, () => {
      do hasMore = step();
      while (hasMore && !pacer.isDue());
    });
    await pacer.pause();
  }
}

function* listChunks(people: ImportPlan["changes"]): Generator<readonly SubjectChange[], void> {
  let chunk: SubjectChange[] = [];
  for (const changes of people) {
    chunk.push(...changes);
    if (chunk.length < CHUNK_SUBJECTS) continue;

    yield chunk;
    chunk = [];
  }
  if (chunk.length > 0) yield chunk;
}
