import type { JobRecord } from "@quorate/sdk/internal/steps";
import { useMemo, useSyncExternalStore } from "react";
import type { Hex } from "viem";
import { onChange } from "../data/db.ts";
import { jobStore } from "../data/stores.ts";

type OwnJobs = {
  /** Jobs that this browser requested, oldest first. */
  readonly records: readonly JobRecord[];
  /** Why they couldn't be read. */
  readonly error: unknown;
};

/** A cache that the whole page shares. It's reread when any tab changes a job. */
let current: OwnJobs = { records: [], error: null };
let isReading = false;
let isOutdated = true;
const listeners = new Set<() => void>();

async function read(): Promise<void> {
  if (isReading) return;
  isReading = true;
  while (isOutdated) {
    isOutdated = false;
    current = await jobStore.list().then(
      (records) => ({ records, error: null }),
      (error: unknown) => ({ ...current, error }),
    );
    for (const listener of listeners) listener();
  }
  isReading = false;
}

onChange(({ store }) => {
  if (store !== "jobs") return;
  isOutdated = true;
  if (listeners.size > 0) void read();
});

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  if (isOutdated) void read();
  return () => listeners.delete(listener);
}

/** Jobs that this browser requested, oldest first; follows changes of all tabs. */
export function useOwnJobs(): OwnJobs {
  return useSyncExternalStore(subscribe, () => current);
}

/** What the visitor called a job; undefined for jobs of others. */
export function useJobNames(): (jobId: Hex) => string | undefined {
  const { records } = useOwnJobs();
  return useMemo(() => {
    const names = new Map(records.map(({ jobId, label }) => [jobId.toLowerCase(), label]));
    return (jobId) => names.get(jobId.toLowerCase());
  }, [records]);
}
