import type { Logger } from "@quorate/core";
import type { Hex } from "viem";
import { SourceLiedError } from "../errors.ts";
import type { LogFilter } from "../types.ts";
import type { PoolEntry, SourcePool } from "./pool.ts";

/** The fetcher's metrics. */
export type FetcherCounters = { omissions: number; bloomFalsePositives: number };

/** The fetcher's settings. */
export type BlockFetcherOptions = {
  readonly pool: SourcePool;
  readonly filter: LogFilter;
  readonly agreement: number;
  /** `check` uses bloom filters to prove absence and detect omitted logs. `ignore` is for chains without real ones. */
  readonly bloom: "check" | "ignore";
  /** How often sources without receipts must report "no logs" for a matching bloom filter before that's accepted. */
  readonly patience: number;
  /** Read deep blocks from their logs only. */
  readonly sparse: boolean;
  readonly logger: Logger;
};

/** The settings and state that a block fetcher's modules share. */
export type FetchContext = BlockFetcherOptions & {
  readonly counters: FetcherCounters;
  /** How often sources have reported that a block has no logs. */
  readonly emptyReports: Map<Hex, number>;
};

/** Penalizes a source for a false response, and returns the error. */
export function penalizeLie(context: FetchContext, entry: PoolEntry, what: string): SourceLiedError {
  const error = new SourceLiedError(entry.source.name, what);
  context.pool.penalize(entry, error);
  return error;
}
