import type { JobRecord } from "@quorate/sdk/steps";
import { useSession } from "../../connection/index.ts";
import { useMarket } from "../../market/index.ts";
import { useOwnJobs } from "../../parts/own-jobs.ts";

/** Requests of this browser that are not on chain yet, newest first; follows changes of all tabs. */
export function useOwnRequests(): { readonly requests: readonly JobRecord[]; readonly error: unknown } {
  const { network } = useSession();
  const { model } = useMarket("model");
  const { records, error } = useOwnJobs();
  const market = network.market.toLowerCase();
  const requests = records
    .filter(
      (record) =>
        record.canceledAt === undefined &&
        record.chainId === network.chainId &&
        record.market.toLowerCase() === market &&
        !model.jobs.has(record.jobId.toLowerCase() as `0x${string}`),
    )
    .reverse();
  return { requests, error };
}
