import type { DatabaseSync } from "node:sqlite";
import { type Hex, type Logger, pauseUnlessAborted } from "@quorate/core/internal";
import { COPY_TABLE, checkpointWal } from "@quorate/service/internal";
import { packJobs } from "./past-jobs.ts";

const INTERVAL_MS = 3_600_000;
/** A batch blocks the agent, so it's small, and running jobs get their turn after each. */
const BATCH = { jobs: 100, pauseMs: 10 } as const;
/** Jobs with one of the latest entries stay, since they're the likeliest to come back. */
const RECENT_ENTRIES = 1_000;
/** New jobs soon reuse less free space than this. */
const MIN_FREE_BYTES = 64 * 2 ** 20;

/** Parameters of {@link compactJournal}. */
type Compaction = {
  readonly db: DatabaseSync;
  readonly logger: Logger;
  /** Whether no job has a deadline, so that the agent may pause for some seconds. */
  isIdle(): boolean;
};

/** Compacts the journal now and every hour, until aborted. A failure only postpones it. */
export async function keepJournalCompact(compaction: Compaction, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await compactJournal(compaction, signal).catch((error: unknown) => {
      compaction.logger.warn("journal_not_compacted", { error });
    });
    await pauseUnlessAborted(INTERVAL_MS, signal);
  }
}

/** Moves closed jobs out of the journal's table. It can be killed at any point, and continues the next time. */
export async function compactJournal({ db, logger, isIdle }: Compaction, signal: AbortSignal): Promise<void> {
  const selectClosed = db.prepare(`
    SELECT job_id FROM journal GROUP BY job_id
    HAVING job_id NOT IN (SELECT job_id FROM open_job) AND max(seq) <= (SELECT max(seq) FROM journal) - ?
    ORDER BY max(seq)`);
  const jobIds = selectClosed.all(RECENT_ENTRIES).map((row) => row.job_id as Hex);

  for (let start = 0; start < jobIds.length && !signal.aborted; start += BATCH.jobs) {
    packJobs(db, jobIds.slice(start, start + BATCH.jobs));
    await pauseUnlessAborted(BATCH.pauseMs, signal);
  }
  if (signal.aborted) return;

  if (isIdle()) shrinkFile(db);
  if (jobIds.length > 0) logger.info("journal_compacted", { jobs: jobIds.length });
}

/** Returns a mostly empty file's space to the disk. */
function shrinkFile(db: DatabaseSync): void {
  const read = (pragma: string): number => db.prepare(`PRAGMA ${pragma}`).get()?.[pragma] as number;
  const free = read("freelist_count");
  if (free * read("page_size") < MIN_FREE_BYTES || 2 * free < read("page_count")) return;

  // A copy of data in PostgreSQL is replicated by row IDs, which this would change.
  if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(COPY_TABLE) !== undefined) return;

  // Seeds and results must not reach a temporary file.
  db.exec("PRAGMA temp_store = MEMORY; VACUUM; PRAGMA temp_store = DEFAULT");
  checkpointWal(db);
}
