import type { JobRecord } from "@quorate/sdk/internal/steps";
import { jobStore } from "../../../data/stores.ts";

/**
 * Forgets the requests of a job that never reached anybody, for example because the wallet didn't sign. Nothing was
 * paid for them.
 */
export async function forgetUnsent(label: JobRecord["label"], since: number): Promise<void> {
  for (const record of await jobStore.list().catch(() => [])) {
    const isUnsent = record.publishedAt === undefined && record.transactions.length === 0;
    if (isUnsent && record.label === label && record.createdAt >= since)
      await jobStore.delete(record.jobId).catch(() => {});
  }
}
