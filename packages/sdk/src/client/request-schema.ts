import { addressSetting, urlSetting } from "@quorate/core/internal";
import * as z from "zod";
import type { Shape } from "../common/check-schema.ts";
import { settingsSchema } from "../common/schemas.ts";
import type { BatchOptions } from "../jobs/batch/types.ts";
import type { SeriesOptions } from "../jobs/series/run-series.ts";
import type { RunOptions } from "../jobs/types.ts";
import type { RunLinkOptions } from "../links/types.ts";
import type { BatchRequest, JobRequest, SeriesRequest, StartRequest } from "./job-request.ts";

const text = z.string().min(1);
const count = z.int().nonnegative().optional();
const flag = z.boolean().optional();
const texts = z.record(z.string(), z.string()).optional();
const lines = z.array(z.int().positive()).optional();
const files = z.record(text, z.union([z.string(), z.instanceof(Uint8Array)], "expected text or bytes")).optional();
const args = z.array(z.string()).optional();
const callback = z.function().optional();
/** Checked once the token is known. */
const amount = z.unknown().optional();

const SOURCE_SHAPE = {
  program: text,
  project: flag,
  data: z.union([text, z.array(text)], "expected a path or a list of paths. Pass content in files").optional(),
  files,
  localFiles: flag,
  stdin: text.optional(),
  args,
  env: texts,
  runtime: text.optional(),
  limits: z.strictObject({ fuel: count, memoryBytes: count, outputBytes: count, wallTimeMs: count }).optional(),
  settings: settingsSchema.optional(),
  table: z
    .strictObject({
      encoding: text.optional(),
      delimiter: text.optional(),
      sheet: text.optional(),
      header: count,
      decimal: z.enum([".", ","]).optional(),
      dates: z.enum(["dmy", "mdy"]).optional(),
      hiddenRows: z.enum(["keep", "skip"]).optional(),
      keepLines: lines,
      skipLines: lines,
      columns: texts,
      where: z.record(text, z.union([z.string(), z.array(z.string())])).optional(),
      mapping: z.union([text, z.looseObject({})]).optional(),
    })
    .optional(),
};

const TERMS_SHAPE = {
  seats: count,
  quorum: count,
  spares: count,
  shadows: count,
  calloutBps: count,
  standbyBps: count,
  commitWindow: count,
  revealWindow: count,
  offerWindow: count,
  acceptProbation: flag,
  welcomeNewcomers: flag,
  setVotes: flag,
  callback: addressSetting.optional(),
  callbackGas: count,
};

/** Members of `JobOptions` that a request has unchanged. */
export const TERM_NAMES: readonly string[] = Object.keys(TERMS_SHAPE);

/** What jobs, batches and series have in common. */
const COMMON_SHAPE = {
  ...SOURCE_SHAPE,
  ...TERMS_SHAPE,
  origins: z.array(z.unknown()).optional(),
  originRpc: z.array(urlSetting).optional(),
  maxPrice: amount,
  maxTotal: amount,
  bond: amount,
  settlementFee: amount,
  replication: z.enum(["majority", "two-first"]).optional(),
  secondPanel: flag,
  id: text.optional(),
  label: text.optional(),
  public: flag,
  localRun: flag,
  frontEnd: z.looseObject({ load: z.function() }).optional(),
};

const JOB_SHAPE = {
  ...COMMON_SHAPE,
  preferred: z.array(addressSetting).optional(),
  excluded: z.array(addressSetting).optional(),
  via: z.enum(["relays", "chain", "both"]).optional(),
};

/** Validates a `PeriodRequest`. */
export const periodSchema: z.ZodType = z.strictObject({
  ...JOB_SHAPE,
  id: z.undefined("the series gives each job its id").optional(),
});

/** Validates a `SeriesRequest`. */
export const seriesSchema: z.ZodType = z.strictObject({
  id: text,
  every: z.enum(["month", "week", "day"]),
  from: text.optional(),
  budget: amount,
  shows: z.enum(["result", "program", "everything"]).optional(),
  evidence: z.boolean().optional(),
  getJob: z.function(),
} satisfies Shape<SeriesRequest>);

/** Validates a `JobRequest`. */
export const jobSchema: z.ZodType = z.strictObject({
  ...JOB_SHAPE,
  draw: z
    .strictObject({
      name: text.optional(),
      seedFrom: z.enum(["beacon", "block"]).optional(),
      onProgress: callback,
      confirm: callback,
    })
    .optional(),
} satisfies Shape<JobRequest>);

/** Validates a `StartRequest`. */
export const startSchema: z.ZodType = z.strictObject({ ...JOB_SHAPE, id: text } satisfies Shape<StartRequest>);

/** Validates a `LinkRequest`. */
export const linkSchema: z.ZodType = z
  .strictObject({ ...JOB_SHAPE, link: text, shows: z.enum(["program", "everything"]).optional() })
  .omit({ program: true, project: true, args: true, env: true, runtime: true, id: true });

/** Validates a `BatchRequest`. */
export const batchSchema: z.ZodType = z.strictObject({
  ...COMMON_SHAPE,
  tasks: z.array(z.strictObject({ args, files, stdin: text.optional() })).min(1),
  perJob: count,
  sampleRate: z.number().optional(),
  retry: flag,
} satisfies Shape<BatchRequest>);

const OPTIONS_SHAPE = {
  signal: z.instanceof(AbortSignal).optional(),
  onEvent: callback,
  onWait: callback,
  confirm: callback,
  offersTimeoutMs: count,
  deliveryTimeoutMs: count,
  diagnose: z.looseObject({}).optional(),
};

/** Validates `BatchOptions`. */
export const batchOptionsSchema: z.ZodType = z.strictObject({
  ...OPTIONS_SHAPE,
  onProgress: callback,
  cache: z.object({ get: z.function(), put: z.function() }).optional(),
  concurrency: count,
} satisfies Shape<BatchOptions>);

const RUN_OPTIONS_SHAPE = {
  ...OPTIONS_SHAPE,
  confirmSecondPanel: callback,
  pendingPayment: z.strictObject({ nothingIsPending: flag, onlyLook: flag, raiseFee: flag }).optional(),
  redelivery: flag,
  waitForSpares: flag,
  verify: flag,
  minOffers: count,
};

/** Validates `SeriesOptions`. */
export const seriesOptionsSchema: z.ZodType = z.strictObject({
  ...RUN_OPTIONS_SHAPE,
  onCertificate: z.function(),
  store: z.object({ load: z.function(), save: z.function() }).optional(),
} satisfies Shape<SeriesOptions>);

/** Validates `RunOptions`. */
export const runOptionsSchema: z.ZodType = z.strictObject({
  ...RUN_OPTIONS_SHAPE,
  onResult: callback,
} satisfies Shape<RunOptions>);

/** Validates `RunLinkOptions`. */
export const linkOptionsSchema: z.ZodType = z.strictObject({
  ...RUN_OPTIONS_SHAPE,
  confirmPlan: callback,
  onPublish: callback,
  onResult: callback,
} satisfies Shape<RunLinkOptions>);

/** Validates the options of a call that only takes a signal. */
export const signalSchema: z.ZodType = z.strictObject({ signal: OPTIONS_SHAPE.signal });

/** Validates `FinishRunsOptions`. */
export const finishRunsSchema: z.ZodType = z.strictObject({
  onResult: z.function(),
  onError: callback,
  wait: flag,
  signal: OPTIONS_SHAPE.signal,
});

/** Validates the arguments of `cancelJob`. */
export const cancelSchema: z.ZodType = z.strictObject({
  jobId: z.string().regex(/^0x[0-9a-fA-F]{64}$/, "expected a job ID"),
  signal: OPTIONS_SHAPE.signal,
});

/** Validates the arguments of the calls that take a run's `id`. */
export const runIdSchema: z.ZodType = z.strictObject({ id: text, signal: OPTIONS_SHAPE.signal });
