import assert from "node:assert/strict";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { countKnownJobs, listKnownJobs, readEarnings, readOwnRecord } from "@quorate/agent/internal";
import { silentLogger } from "@quorate/core/internal";
import { checkpointWal, openDatabase } from "@quorate/service/internal";
import { testHash, until } from "@quorate/testkit";
import { compactJournal } from "../../packages/agent/src/internal/journal/compact-journal.ts";
import type { JournalEntry } from "../../packages/agent/src/internal/journal/journal-entry.ts";
import { createAgentStore } from "../../packages/agent/src/internal/journal/store.ts";
import { createTestAgent, settledJob, subscribeTo } from "../../packages/agent/src/testing/agent.ts";
import { buildPolicy, FakeRelays, fakeSource } from "../../packages/agent/src/testing/ports.ts";
import { World } from "../../packages/agent/src/testing/world.ts";
import { pickSize } from "./options.ts";

const BLOCKS = pickSize(100, 3);
/** CPU time in milliseconds. */
const spent = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
};

/**
 * Measures an agent's overhead from long-settled jobs whose results it still stores.
 *
 * @returns CPU time to sync the chain, and per block after that.
 */
export async function measureHistory(
  jobs: number,
): Promise<{ readonly startSeconds: number; readonly cpuMsPerBlock: number }> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-history-"));
  const db = openDatabase(join(folder, "agent.db"));
  try {
    const world = new World({ own: 1 });
    const entries = settledJob(world);
    const store = createAgentStore(db);
    store.append(Array.from({ length: jobs }, (_, n) => entries.map((entry) => withId(entry, n))).flat());
    let height = 5_000;
    const start = async (): Promise<{ readonly head: () => number; readonly stop: () => Promise<void> }> => {
      const end = new AbortController();
      const agent = createTestAgent({
        provider: world.settings.provider,
        db,
        sources: [fakeSource(() => height), fakeSource(() => height)],
        relays: { ...new FakeRelays().client(), subscribe: subscribeTo(end.signal) },
        pollIntervalMs: 20,
      });
      const running = agent.run(end.signal);
      const head = (): number => agent.status().head?.number ?? 0;
      await until(() => head() === height, { timeoutMs: 300_000 });
      const stop = async (): Promise<void> => {
        end.abort(new Error("measured"));
        await running;
      };
      return { head, stop };
    };
    const first = await start();
    await until(() => store.counts().restingJobs === jobs, { timeoutMs: 300_000 });
    await first.stop();

    const before = spent();
    const second = await start();
    const started = spent();
    for (const last = height + BLOCKS; height < last; ) {
      height += 1;
      await until(() => second.head() === height, { timeoutMs: 300_000 });
    }
    const read = spent();
    await second.stop();
    return { startSeconds: (started - before) / 1000, cpuMsPerBlock: (read - started) / BLOCKS };
  } finally {
    db.close();
    rmSync(folder, { recursive: true });
  }
}

/** What an agent's closed jobs cost. CPU times are in milliseconds. */
type PastFigures = Readonly<Record<"megabytes" | "compactMs" | "startMs" | "statusMs" | "earningsMs", number>>;

/** Measures the journal of an agent whose jobs are closed, one every five minutes. */
export async function measurePastJobs(jobs: number): Promise<PastFigures> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-history-"));
  const db = openDatabase(join(folder, "agent.db"));
  const time = async (work: () => unknown): Promise<number> => {
    const before = spent();
    await work();
    return Math.round(spent() - before);
  };

  try {
    const world = new World({ own: 1 });
    const { provider } = world.settings;
    const closing = { kind: "job-closed", jobId: world.jobId, at: 1_200, why: "settled" } as const;
    const entries = [...settledJob(world), closing];
    const store = createAgentStore(db);
    store.transaction(() => {
      for (let n = 0; n < jobs; n++)
        store.append(entries.map((entry) => ({ ...withId(entry, n), at: entry.at + 300 * n })));
    });

    const compact = () =>
      compactJournal({ db, logger: silentLogger, isIdle: () => true }, new AbortController().signal);
    const compactMs = await time(compact);
    const startMs = await time(async () => {
      createAgentStore(db).openEntries();
      await compact();
    });
    const statusMs = await time(() => {
      listKnownJobs(folder);
      readOwnRecord(folder, { provider, policy: buildPolicy() });
      assert.equal(countKnownJobs(folder).done, jobs);
    });
    const earningsMs = await time(() => readEarnings(folder, { provider }));

    checkpointWal(db);
    return { megabytes: Math.round(statSync(db.path).size / 1e5) / 10, compactMs, startMs, statusMs, earningsMs };
  } finally {
    db.close();
    rmSync(folder, { recursive: true });
  }
}

/** A copy with another job ID. */
function withId(entry: JournalEntry, number: number): JournalEntry {
  const jobId = testHash(1_000_000 + number);
  if (entry.kind !== "chain-fact") return { ...entry, jobId };
  const { event } = entry.fact;
  return {
    ...entry,
    jobId,
    fact: { ...entry.fact, event: { ...event, args: { ...event.args, jobId } } as typeof event },
  };
}
