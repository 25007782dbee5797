import { FatalError, MAX_TASKS, type TaskResult } from "@quorate/core";
import { encodeFiles } from "../../internal/encode-files.ts";
import { DEFAULT_TASKS_PER_JOB } from "../../tasks/trial.ts";
import type { JobClient } from "../client.ts";
import { claim } from "../engine/claim.ts";
import { withDefaultFee } from "../engine/default-fee.ts";
import { drive } from "../engine/drive.ts";
import { identifyBatch } from "../engine/identity.ts";
import { hasResult } from "../engine/plan.ts";
import { DEFAULT_SAMPLE_RATE } from "../engine/sample.ts";
import { loadState } from "../engine/saved-state.ts";
import { createSession, type Session } from "../engine/session.ts";
import { getDishonest, getTaskNumbers, type RunState, type TaskSplit } from "../engine/state.ts";
import { BATCH_OPTIONS, BATCH_PARAMETERS, checkJobArguments } from "../option-names.ts";
import { toPreviousVersion } from "../previous-version.ts";
import { resolveRunTerms } from "../pricing/prices.ts";
import { agreeOnBatch } from "./agree.ts";
import { createBatchEmitter, toBatchProblem } from "./events.ts";
import { requireDistinctFiles } from "./files.ts";
import { getBatchProgress } from "./progress.ts";
import type { BatchOptions, BatchOutput, BatchParameters } from "./types.ts";
import { createBatchWork } from "./work.ts";

const DEFAULT_CONCURRENCY = 8;

/**
 * Runs a program once for each of many tasks. It splits them into jobs, checks a random sample on this machine, and
 * gives a job without a right result to a second panel, all within the total that `confirm` was shown. One job that
 * fails leaves the others alone, and is listed in `problems`. After a crash or an abort, the same call continues, and
 * pays for no job twice.
 *
 * @throws FatalError `BATCH_INVALID`, `BATCH_CHANGED`, `BUDGET_TOO_LOW`, `TERMS_NOT_TAKEN`, `RUN_DECLINED`,
 *   `RUN_DAMAGED`.
 */
export async function runBatch(
  client: JobClient,
  parameters: BatchParameters,
  options: BatchOptions = {},
): Promise<BatchOutput> {
  checkJobArguments("runBatch", [parameters, BATCH_PARAMETERS], [options, BATCH_OPTIONS]);

  requireValidSizes(parameters, options);
  requireDistinctFiles(parameters.package, parameters.tasks);

  const work = await keepProgramVersion(client, parameters);
  const identity = identifyBatch(client, work);
  const { saved, unlock } = await claim(client, identity.key, options.signal);
  try {
    const jobs =
      saved?.parts.length ?? Math.ceil(parameters.tasks.length / (parameters.perJob ?? DEFAULT_TASKS_PER_JOB));
    const priced = await withDefaultFee(client, work, saved, jobs);

    const state = await agreeOnBatch(client, { ...identity, saved }, priced, options);
    return await finishBatch(client, state, priced, options);
  } finally {
    await unlock();
  }
}

/** A batch that began before an update continues with the version of its ready program that it began with. */
async function keepProgramVersion(client: JobClient, parameters: BatchParameters): Promise<BatchParameters> {
  const { manifest, files } = parameters.package;
  const previous = await toPreviousVersion({ manifest, files: encodeFiles(files) });
  if (previous === undefined) return parameters;

  const hasBegun = async (work: BatchParameters): Promise<boolean> => {
    const { key, fingerprint } = identifyBatch(client, work);
    return (await loadState(client.runStore, key))?.fingerprint === fingerprint;
  };
  const earlier = { ...parameters, package: previous };
  return (await hasBegun(earlier)) && !(await hasBegun(parameters)) ? earlier : parameters;
}

async function finishBatch(
  client: JobClient,
  state: RunState,
  parameters: BatchParameters,
  options: BatchOptions,
): Promise<BatchOutput> {
  const { signal, onWait, diagnose, offersTimeoutMs, deliveryTimeoutMs, onProgress } = options;
  // Only a timeout that the caller chose is used up for a spare.
  const waitForSpares = offersTimeoutMs === undefined ? false : undefined;

  const { emit, stop } = createBatchEmitter(client, state, options);
  const session = createSession(client, {
    state,
    work: createBatchWork(client, state.split as TaskSplit, parameters, options),
    options: resolveRunTerms(parameters).options,
    sampleRate: parameters.sampleRate ?? DEFAULT_SAMPLE_RATE,
    concurrency: options.concurrency ?? DEFAULT_CONCURRENCY,
    call: { signal, onWait, diagnose, offersTimeoutMs, deliveryTimeoutMs, waitForSpares },
    emit,
    onSave: (saved) => onProgress?.(getBatchProgress(saved)),
  });

  try {
    state.finishedAt = undefined;
    await session.save();
    await drive(session);
  } finally {
    stop();
  }

  state.finishedAt = session.context.clock.now();
  await session.save();
  return toOutput(session);
}

function toOutput(session: Session<readonly TaskResult[]>): BatchOutput {
  const { state, collected } = session;
  const dishonest = getDishonest(state);
  const isDone = (part: number): boolean => hasResult(state, session, part, dishonest);

  const results = state.parts.flatMap<TaskResult | undefined>((_, part) =>
    isDone(part) ? collected.get(part)?.result : getTaskNumbers(state.split as TaskSplit, part).map(() => undefined),
  );
  const problems = [...session.problems]
    .filter(([part]) => !isDone(part))
    .map(([part, { error }]) => toBatchProblem(state, part, error))
    .sort((a, b) => a.number - b.number);

  return { ...getBatchProgress(state), results, problems };
}

function requireValidSizes(
  { perJob = DEFAULT_TASKS_PER_JOB, sampleRate = DEFAULT_SAMPLE_RATE }: BatchParameters,
  { concurrency = DEFAULT_CONCURRENCY }: BatchOptions,
): void {
  const isSplitValid = Number.isInteger(perJob) && perJob >= 1 && perJob <= MAX_TASKS;
  if (isSplitValid && sampleRate >= 0 && sampleRate <= 1 && concurrency >= 1) return;

  throw new FatalError(
    "BATCH_INVALID",
    `A batch needs a whole \`perJob\` from 1 to ${MAX_TASKS}, a \`sampleRate\` from 0 to 1, ` +
      "and a `concurrency` of at least 1. You haven't paid.",
  );
}
