// What the job workflows take, for `checkArguments`.
import { checkArguments, type OptionNames } from "../common/check-arguments.ts";
import type { BatchOptions, BatchParameters } from "./batch/types.ts";
import type { JobOptions } from "./steps/request/job-options.ts";
import type { RunOptions, RunParameters } from "./types.ts";

/** A job's terms. */
export const JOB_OPTIONS: OptionNames<JobOptions> = {
  token: true,
  priceCeiling: true,
  bond: true,
  carrierFee: true,
  seats: true,
  quorum: true,
  spares: true,
  shadows: true,
  calloutBps: true,
  standbyBps: true,
  commitWindow: true,
  revealWindow: true,
  acceptProbation: true,
  welcomeNewcomers: true,
  setVotes: true,
  callback: true,
  callbackGas: true,
  offerWindow: true,
};

const SHARED_PARAMETERS = {
  package: true,
  options: true,
  replication: true,
  secondPanel: true,
  maxTotal: true,
  id: true,
  label: true,
  public: true,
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
  via: true,
  snapshot: true,
};

/** The last argument of `runJob`. */
export const RUN_OPTIONS: OptionNames<RunOptions> = {
  ...SHARED_OPTIONS,
  confirmSecondPanel: true,
  pendingPayment: true,
  redelivery: true,
  onResult: true,
  minOffers: true,
  waitForSpares: true,
  verify: true,
};

/** The second argument of `runBatch`. */
export const BATCH_PARAMETERS: OptionNames<BatchParameters> = {
  ...SHARED_PARAMETERS,
  tasks: true,
  perJob: true,
  sampleRate: true,
  fingerprint: true,
  retry: true,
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
