import { FatalError } from "@quorate/core";
import type { Hex } from "viem";
import * as z from "zod";
import { hexSchema } from "../../common/schemas.ts";
import type { RunStore } from "../../store/run-store.ts";
import type { PeriodLength } from "../series/periods.ts";

/** The state of one period. */
export type PeriodState = {
  /** Its latest job. While it's `begun`, the first job of its latest run. */
  readonly jobId: Hex;
  /** What its finished runs have cost, in base units. */
  readonly cost: bigint;
  /** After `no result`, another run may follow. */
  readonly state: "begun" | "accepted" | "certified" | "no result";
};

/** The saved state of a series. */
export type SeriesState = {
  readonly every: PeriodLength;
  /** The first period. */
  readonly from: string;
  readonly periods: Readonly<Record<string, PeriodState>>;
};

/** Where one series is saved. `save` has to be durable and atomic. */
export type SeriesStore = {
  load(): Promise<SeriesState | undefined>;
  save(state: SeriesState): Promise<void>;
};

const seriesSchema = z.strictObject({
  version: z.literal(1),
  every: z.enum(["month", "week", "day"]),
  from: z.string(),
  periods: z.record(
    z.string(),
    z.strictObject({
      jobId: hexSchema(32),
      cost: z.codec(z.string().regex(/^\d+$/), z.bigint(), { decode: BigInt, encode: String }),
      state: z.enum(["begun", "accepted", "certified", "no result"]),
    }),
  ),
});

/** Keeps a series under one key of a run store. */
export function createSeriesStore(runStore: RunStore, key: string): SeriesStore {
  return {
    async load() {
      const text = await runStore.get(key);
      if (text === undefined) return undefined;
      try {
        return seriesSchema.parse(JSON.parse(text));
      } catch (cause) {
        throw new FatalError(
          "RUN_DAMAGED",
          `The saved series ${key} is damaged or from a newer version, so it's unknown what it has paid. ` +
            "Nothing more was paid. Update, or restore it from a backup.",
          { cause, details: { key } },
        );
      }
    },
    save: (state) => runStore.put(key, JSON.stringify(z.encode(seriesSchema, { ...state, version: 1 }))),
  };
}
