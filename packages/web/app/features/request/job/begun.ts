import type { JobRecord } from "@quorate/sdk";
import type { Hex } from "viem";
import { jobStore } from "../../../data/stores.ts";

/**
 * Jobs whose form was sent from this page with a press on "Pay", with the most that their first panel may cost. A
 * reload forgets them.
 */
export const agreedEscrows: Map<Hex, bigint> = new Map();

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
