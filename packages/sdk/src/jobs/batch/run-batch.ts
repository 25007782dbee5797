import { FatalError, MAX_TASKS, type TaskResult } from "@quorate/core/internal";
import { toPackage } from "../../common/encode-files.ts";
import { pickOptions } from "../../common/pick-options.ts";
import { withPlainJson } from "../../common/with-plain-json.ts";
import { DEFAULT_TASKS_PER_JOB } from "../../programs/tasks/trial.ts";
import type { JobClient } from "../client.ts";
import { claim } from "../engine/claim.ts";
import { drive } from "../engine/drive.ts";
import { identifyBatch } from "../engine/identity.ts";
import { hasResult } from "../engine/plan.ts";
import { DEFAULT_SAMPLE_RATE } from "../engine/sample.ts";
import { saveState } from "../engine/saved-state.ts";
import { createSession, type Session } from "../engine/session.ts";
import { getDishonest, getTaskNumbers, type RunState, type TaskSplit } from "../engine/state.ts";
import { isUnhashed, toHashed } from "../find/call-hash.ts";
import { withSavedBatch } from "../find/find-batch.ts";
import { isBatchWithoutId, mayHavePaid } from "../find/unhashed-runs.ts";
import { isSameLimits, withLimits } from "../fit-limits.ts";
import { getNewerInterpreter } from "../interpreter.ts";
import { BATCH_OPTIONS, BATCH_PARAMETERS, checkJobArguments } from "../option-names.ts";
import { prepareRun } from "../prepare/prepare-run.ts";
import { priceRun } from "../prepare/price.ts";
import { sizeBatch } from "../prepare/size-batch.ts";
import type { BatchDraft, RunPlan, SizedWork } from "../prepare/types.ts";
import { resolveRunTerms } from "../pricing/prices.ts";
import { withReservation } from "../reservation.ts";
import { indexCall } from "../storage/run-index.ts";
import { toDraftBatch } from "../to-draft.ts";
import { agreeOnBatch, createBatch, requireSameWork } from "./agree.ts";
import { createBatchEmitter, toBatchProblem } from "./events.ts";
import { requireDistinctFiles } from "./files.ts";
import { CHANGED_READING, discardBatch, hasOtherPackages } from "./outdated.ts";
import { getBatchProgress } from "./progress.ts";
import type { BatchOptions, BatchOutput, BatchParameters } from "./types.ts";
import { createBatchWork } from "./work.ts";

const DEFAULT_CONCURRENCY = 8;

/**
 * Runs a program once for each of many tasks. It splits them into jobs, checks a random sample on this machine, and
 * gives a job without a right result to a second panel, all within the total that `confirm` was shown. One job that
 * fails leaves the others alone, and is listed in `problems`. After a crash or an abort, the same call continues, and
 * pays for no job twice. If the call now loads another package, the tasks that are left get `BATCH_OUTDATED`.
 *
 * @throws FatalError `BATCH_INVALID`, `BATCH_CHANGED`, `BUDGET_TOO_LOW`, `TERMS_NOT_TAKEN`, `RUN_DECLINED`,
 *   `RUN_DAMAGED`, `RUN_UNMATCHED`.
 */
export async function runBatch(
  client: JobClient,
  parameters: BatchParameters,
  options: BatchOptions = {},
): Promise<BatchOutput> {
  checkJobArguments("runBatch", [parameters, BATCH_PARAMETERS], [options, BATCH_OPTIONS]);

  const warnings: string[] = [];
  const draft = { ...toDraftBatch(client, parameters), warn: (text: string) => warnings.push(text) };
  const output = await withReservation(client, { kind: "batch", id: draft.id, signal: options.signal }, (begun) =>
    runBatchDraft(client, { ...draft, ...begun }, options),
  );
  return warnings.length === 0 ? output : withPlainJson({ ...output, warnings });
}

/** {@link runBatch} for a call that has reserved its `id`, if it has one. */
export async function runBatchDraft(client: JobClient, given: BatchDraft, options: BatchOptions): Promise<BatchOutput> {
  requireValidSizes(given, options);
  requireDistinctFiles(given.package, given.tasks);

  const output = await tryBatch(client, given, options);
  if (output !== undefined) return output;

  // Nobody has seen this package's results yet.
  const { reservation, localRun = true } = given;
  const anew = { localRun, earlier: undefined, reservation: reservation && { ...reservation, saved: undefined } };
  return await runBatchDraft(client, { ...given, ...anew }, options);
}

/** Undefined if the call's batch was outdated and had paid for nothing, so that it's gone now. */
async function tryBatch(client: JobClient, given: BatchDraft, options: BatchOptions): Promise<BatchOutput | undefined> {
  const { signal } = options;
  const draft = await withSavedBatch(client, given, signal);
  const identity = { ...identifyBatch(client, draft), ...toHashed(draft.callHash) };
  const claimed = draft.reservation === undefined ? await claim(client, identity.key, signal) : undefined;
  const saved = (claimed ?? draft.reservation)?.saved;
  const discardUnpaid = async (run: RunState): Promise<boolean> =>
    !(await mayHavePaid(client, run, signal)) && (await discardBatch(client, run, signal));

  try {
    // Another call has discarded it while this one waited for the lock.
    if (saved === undefined && draft !== given) return undefined;

    if (saved !== undefined) {
      const mayBeSameCall = isUnhashed(saved) && draft.callHash !== undefined;
      if (saved.fingerprint !== identity.fingerprint && mayBeSameCall && (await discardUnpaid(saved))) return undefined;
      requireSameWork(saved, identity, draft);
    }

    const { pkg, perJob, options: terms } = await planBatch(client, draft, saved, options);
    const parameters = { ...draft, package: { ...draft.package, ...pkg }, perJob, options: terms };
    const limits = isSameLimits(pkg.manifest.limits, draft.package.manifest.limits) ? undefined : pkg.manifest.limits;
    const interpreter = getNewerInterpreter(pkg);
    const state = saved ?? (await createBatch(client, { ...identity, limits, interpreter }, parameters));

    const hasBegun = saved !== undefined || draft.earlier !== undefined;
    const isOutdated =
      hasBegun && ((await hasOtherPackages(client, state, parameters, signal)) ?? draft.isChanged === true);
    if (isOutdated && (await discardUnpaid(state))) return undefined;
    if (isOutdated) draft.warn?.(CHANGED_READING);

    await agreeOnBatch(client, { saved, state, isOutdated }, parameters, options);
    if (saved === undefined) await beginBatch(client, state, draft);
    const hashed = saved === undefined ? state : await withCallHash(client, state, draft);
    return await finishBatch(client, { state: hashed, isOutdated }, parameters, options);
  } finally {
    await claimed?.unlock();
  }
}

/** Makes a new batch known to later calls. After that, `cancelRun` no longer stops it. */
async function beginBatch({ runStore }: JobClient, state: RunState, { reservation }: BatchDraft): Promise<void> {
  if (reservation === undefined) return await indexCall(runStore, state);

  await saveState(runStore, state);
  await reservation.requireActive().catch(async (error: unknown) => {
    await runStore.delete(state.key);
    throw error;
  });
}

/** An unhashed batch gets the hash of the call that continues it, which then finds it whatever it loads. */
async function withCallHash(client: JobClient, state: RunState, { callHash }: BatchDraft): Promise<RunState> {
  if (!isUnhashed(state) || callHash === undefined) return state;

  const hashed = { ...state, ...toHashed(callHash) };
  if (isBatchWithoutId(client, hashed)) await indexCall(client.runStore, hashed);
  return hashed;
}

/** Prepares a new batch. One that has begun keeps its split, and the limits that were raised for it. */
async function planBatch(
  client: JobClient,
  draft: BatchDraft,
  saved: RunState | undefined,
  call: BatchOptions,
): Promise<RunPlan> {
  const given = toPackage(draft.package);
  if (saved === undefined && draft.earlier === undefined) {
    const size = (): Promise<SizedWork> => sizeBatch(client, given, draft, call.signal);
    return prepareRun(client, draft, { pkg: given, size, opensNow: true, call });
  }

  const { perJob = DEFAULT_TASKS_PER_JOB } = saved?.split ?? draft;
  const pkg = withLimits(given, pickOptions(saved?.split?.limits ?? {}, draft.autoLimits ?? {}));
  const sized = { pkg, perJob, jobs: Math.ceil(draft.tasks.length / perJob) };
  return { ...sized, options: (await priceRun(client, draft, { ...sized, saved }, call)).options };
}

async function finishBatch(
  client: JobClient,
  { state, isOutdated }: Pick<Session, "state" | "isOutdated">,
  parameters: BatchParameters,
  options: BatchOptions,
): Promise<BatchOutput> {
  const { signal, onWait, diagnose, offersTimeoutMs, deliveryTimeoutMs, onProgress } = options;
  // Only a timeout that the caller chose is used up for a spare.
  const waitForSpares = offersTimeoutMs === undefined ? false : undefined;

  const { emit, stop } = createBatchEmitter(client, state, options);
  const session = createSession(client, {
    state,
    isOutdated,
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

  state.finishedAt = session.client.clock.now();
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

  return withPlainJson({ ...getBatchProgress(state), results, problems });
}

function requireValidSizes(
  { perJob = DEFAULT_TASKS_PER_JOB, sampleRate = DEFAULT_SAMPLE_RATE }: BatchDraft,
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
