import { FatalError } from "@quorate/core";
import * as z from "zod";
import { addressSchema, hexSchema } from "../../common/schemas.ts";
import type { RunStore } from "../../store/run-store.ts";
import { markFinished } from "../storage/run-index.ts";
import { parseTombstone } from "../storage/tombstone.ts";
import type { Run } from "../types.ts";
import { readRunV1 } from "./read-run-v1.ts";
import type { RunState } from "./state.ts";

const amount: z.ZodType<bigint, string> = z.codec(z.string().regex(/^[0-9]{1,40}$/), z.bigint(), {
  decode: BigInt,
  encode: String,
});
const addresses = z.array(addressSchema);
const details = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));
const flag = z.boolean().optional();

const attemptSchema = z.strictObject({
  jobId: hexSchema(32),
  panel: z.enum(["first", "second"]),
  maxCost: amount,
  isOpened: flag,
  end: z
    .strictObject({
      outcome: z.enum(["result", "failed", "reported", "inconclusive", "wrong"]),
      cost: amount,
      panel: addresses,
      dishonest: addresses,
      unable: addresses,
      unconfirmed: z.literal(true).optional(),
      pruned: z.literal(true).optional(),
    })
    .optional(),
  agreed: addresses.optional(),
  isCollected: flag,
  resultsHash: hexSchema(32).optional(),
  check: z.enum(["due", "skipped", "done", "undecided"]).optional(),
  failsLocally: flag,
  isDiagnosed: flag,
  isReplaced: flag,
});

const stateSchema = z.strictObject({
  version: z.literal(2),
  key: z.string(),
  fingerprint: z.string(),
  callHash: z
    .string()
    .regex(/^[0-9a-f]{32}$/)
    .optional(),
  loader: z.int().optional(),
  interpreter: z.string().optional(),
  moved: z.strictObject({ fingerprint: z.string(), alias: z.string().regex(/^[0-9a-f]{32}$/) }).optional(),
  createdAt: z.int(),
  secondPanel: z.boolean(),
  maxTotal: amount,
  via: z.enum(["relays", "chain", "both"]),
  public: z.boolean(),
  preferred: addresses,
  excluded: addresses.optional(),
  snapshot: z.strictObject({ key: z.string(), blocks: z.record(z.string(), z.int()) }).optional(),
  candidates: addresses,
  parts: z.array(z.array(attemptSchema)),
  split: z
    .strictObject({
      token: addressSchema,
      taskCount: z.int().min(0),
      perJob: z.int().min(1),
      limits: z.record(z.enum(["fuel", "memoryBytes", "outputBytes", "wallTimeMs"]), z.int()).optional(),
      leftOut: z.record(z.string().regex(/^\d+$/), z.string()),
      lostEarlier: amount,
    })
    .optional(),
  replaced: z.array(hexSchema(32)).optional(),
  failure: z.strictObject({ code: z.string(), message: z.string(), details: details.optional() }).optional(),
  finishedAt: z.int().optional(),
}) as z.ZodType<RunState, unknown>;

export async function saveState(store: RunStore, state: RunState): Promise<void> {
  await store.put(state.key, JSON.stringify(z.encode(stateSchema, state)));
  if (state.finishedAt !== undefined) await markFinished(store, state);
}

/** @throws FatalError `RUN_DAMAGED`, `RUN_ERASED` */
export async function loadState(store: RunStore, key: string): Promise<RunState | undefined> {
  const text = await store.get(key);
  if (text === undefined) return undefined;

  const state = parseState(text, key);
  if (state !== undefined) return state;

  if (parseTombstone(text) !== undefined) {
    throw new FatalError(
      "RUN_ERASED",
      "The run with this id was erased, and its result with it. Nothing more was paid. A new id pays for a new job.",
    );
  }
  throw new FatalError(
    "RUN_DAMAGED",
    `The saved run ${key} is damaged or from a newer version, so it's unknown what it has paid. ` +
      "Nothing more was paid. Update, or restore it from a backup. " +
      "To start over, look at your jobs first, then delete it from the run store.",
    { details: { key } },
  );
}

/** Reads any version of a saved run. Undefined if it isn't a run with that key. */
export function parseState(text: string, key: string): RunState | undefined {
  try {
    const state = stateSchema.parse(readRunV1(JSON.parse(text)));
    const isWhole = state.split !== undefined || state.parts[0]?.[0] !== undefined;
    return state.key === key && isWhole ? state : undefined;
  } catch {
    return undefined;
  }
}

/** The public form of a job's run. */
export function toRun({ parts: [attempts = []], failure: _failure, ...state }: RunState): Run {
  const { split: _split, callHash: _hash, loader: _loader, interpreter: _python, moved: _moved, ...common } = state;
  return { ...common, version: 1, attempts: attempts.map(({ jobId, end }) => (end ? { jobId, end } : { jobId })) };
}
