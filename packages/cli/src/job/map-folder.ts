import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type Address,
  addressSetting,
  encodePackage,
  FatalError,
  type Hex,
  type MarketDomain,
  type Package,
} from "@quorate/core";
import type { Tasks } from "@quorate/sdk/tasks";
import * as z from "zod";
import { parseFile } from "../json-file.ts";
import { writeWhole } from "../write-whole.ts";

/** What a folder of results knows of its jobs: whoever runs the command again goes on from it. */
export type MapState = MarketDomain & {
  /** Hash of program, data and tasks. */
  readonly work: string;
  /** That its jobs are paid in. */
  readonly token?: Address | undefined;
  readonly perJob: number;
  /** By their number. */
  readonly jobs: ReadonlyMap<number, Hex>;
};

const stateSchema = z.strictObject({
  type: z.literal("quorate-map"),
  version: z.literal(1),
  work: z.string(),
  chainId: z.int().positive(),
  market: addressSetting,
  token: addressSetting.optional(),
  perJob: z.int().positive(),
  jobs: z.record(z.string().regex(/^\d+$/), z.string().regex(/^0x[0-9a-f]{64}$/) as unknown as z.ZodType<Hex>),
});

const fileIn = (folder: string): string => join(folder, "map.json");

/**
 * The jobs of an earlier run with the same program, data and tasks.
 *
 * @param folder - Of the results.
 * @param own - What this run is for.
 * @throws FatalError `USAGE_TASKS` when it has results of another one, `FILE_UNUSABLE`
 */
export function readMap(folder: string, own: Omit<MapState, "perJob" | "jobs">): MapState | undefined {
  const file = fileIn(folder);
  if (!existsSync(file)) return undefined;
  let state: z.infer<typeof stateSchema>;
  try {
    state = stateSchema.parse(parseFile(file));
  } catch (cause) {
    const message = `${file} can't be read, so nothing was paid. Restore it, or name another folder with --out.`;
    throw new FatalError("FILE_UNUSABLE", message, { cause });
  }
  const { work, chainId, market, perJob, jobs } = state;
  if (work !== own.work || chainId !== own.chainId || market.toLowerCase() !== own.market.toLowerCase()) {
    throw new FatalError(
      "USAGE_TASKS",
      `${folder} has results of another program, other data or tasks, or another network. Nothing was paid. Name a new folder with --out.`,
    );
  }
  if (state.token !== undefined && state.token.toLowerCase() !== own.token?.toLowerCase()) {
    throw new FatalError(
      "USAGE_TASKS",
      `The jobs of ${folder} are paid in another token. Nothing was paid. Go on with --token ${state.token}.`,
    );
  }
  return { ...own, perJob, jobs: new Map(Object.entries(jobs).map(([number, jobId]) => [Number(number), jobId])) };
}

/**
 * Writes what {@link readMap} reads.
 *
 * @param folder - Of the results.
 * @param state - As it is now.
 */
export function writeMap(folder: string, { jobs, ...state }: MapState): void {
  const json = { type: "quorate-map", version: 1, ...state, jobs: Object.fromEntries(jobs) };
  writeWhole(fileIn(folder), `${JSON.stringify(json, null, 2)}\n`);
}

/** Tells whether a later run is for the same: program, data and tasks. */
export function hashWork(pkg: Package, { tasks }: Tasks): string {
  const hash = createHash("sha256").update(encodePackage(pkg));
  for (const { args, files = {} } of tasks) {
    hash.update(JSON.stringify(args));
    for (const [name, content] of Object.entries(files)) {
      hash.update(name).update(createHash("sha256").update(content).digest());
    }
  }
  return hash.digest("hex");
}
