// What the job workflows take, for `checkArguments`.
import { checkArguments, type OptionNames } from "@quorate/core/internal";
import type { BatchOptions, BatchParameters } from "./batch/types.ts";
import { JOB_OPTIONS } from "./steps/request/job-options.ts";
import type { RunOptions, RunParameters } from "./types.ts";

const SHARED_PARAMETERS = {
  package: true,
  options: true,
  replication: { majority: true, "two-first": true },
  secondPanel: "boolean",
  maxTotal: true,
  id: true,
  label: true,
  public: "boolean",
} as const;

const SHARED_OPTIONS = {
  signal: true,
  onEvent: true,
  onWait: true,
  confirm: true,
  diagnose: true,
  offersTimeoutMs: true,
  deliveryTimeoutMs: true,
} as const;

/** The second argument of `runJob`. */
export const RUN_PARAMETERS: OptionNames<RunParameters> = {
  ...SHARED_PARAMETERS,
  localRun: true,
  autoLimits: true,
  preferred: true,
  excluded: true,
  via: { chain: true, relays: true, both: true },
  snapshot: true,
};

/** The last argument of `runJob`. */
export const RUN_OPTIONS: OptionNames<RunOptions> = {
  ...SHARED_OPTIONS,
  confirmSecondPanel: true,
  pendingPayment: true,
  redelivery: "boolean",
  onResult: true,
  minOffers: true,
  waitForSpares: "boolean",
  verify: "boolean",
};

/** The second argument of `runBatch`. */
export const BATCH_PARAMETERS: OptionNames<BatchParameters> = {
  ...SHARED_PARAMETERS,
  tasks: true,
  perJob: true,
  sampleRate: true,
  fingerprint: true,
  retry: "boolean",
  earlier: true,
};

/** The last argument of `runBatch`. */
export const BATCH_OPTIONS: OptionNames<BatchOptions> = {
  ...SHARED_OPTIONS,
  onProgress: true,
  cache: true,
  concurrency: true,
};

/** {@link checkArguments} for a workflow whose parameters have a job's terms in `options`. */
export function checkJobArguments(
  call: string,
  parameters: readonly [given: { readonly options: object }, names: object],
  options: readonly [given: object, names: object],
): void {
  checkArguments(call, {
    parameters,
    "parameters.options": [parameters[0].options, JOB_OPTIONS],
    "last argument": options,
  });
}
