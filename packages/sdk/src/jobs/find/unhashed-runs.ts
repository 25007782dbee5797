// Nothing tells whether a run belongs to a call that loads another package, if it has no call hash or an earlier
// loader's. So before a call without an `id` pays, the user hears of each such run once, and decides. Where a paid
// package shows the same work, they hear of it every time, since a program that restarts decides nothing.
import { FatalError, programHashOf, waitForLock } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import { type Hex, isAddressEqual } from "viem";
import * as z from "zod";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { toPackage } from "../../common/encode-files.ts";
import type { JobClient } from "../client.ts";
import { BATCH_PREFIX, getBatchKey, toSavedId } from "../engine/identity.ts";
import { parseState } from "../engine/saved-state.ts";
import { getFirstJob, type RunState } from "../engine/state.ts";
import type { BatchDraft, JobDraft } from "../prepare/types.ts";
import { readPaymentStatus } from "../steps/payment/unpaid.ts";
import { PACKAGE_LIFETIME_MS } from "../steps/results/fetch-package.ts";
import { readOpenRuns } from "../storage/open-runs.ts";
import { listUnfinishedKeys, listUnknownKeys, markKnown } from "../storage/run-index.ts";
import { isUnhashed } from "./call-hash.ts";

type Kind = "job" | "batch";

type Call = Pick<JobDraft, "id" | "callHash" | "calledAt" | "label" | "package"> & Partial<Pick<BatchDraft, "tasks">>;

const LOCK_KEY = "unhashed-runs";
const LOCK_POLL_MS = 50;

const LAST_STOP_PREFIX = "last-stop-";
const lastStopSchema = z.object({ version: z.literal(1), at: z.number(), keys: z.array(z.string()) });

/** An error's message lists this many runs, and its details all. */
const MAX_LISTED = 20;

/**
 * Stops a call that has found no paid run of its own, if the store has an unhashed one that it might repeat.
 * Each run does that once, to all calls that have begun by then: none of them was made in reply. A job can't repeat a
 * batch, so neither uses up the other's stop.
 *
 * @throws FatalError `RUN_UNMATCHED`
 */
export async function stopForUnhashedRuns(
  client: JobClient,
  kind: Kind,
  call: Call,
  signal: AbortSignal | undefined,
): Promise<void> {
  // Only a call that has a hash goes through a loader. A caller's own package always finds its run.
  if (call.id !== undefined || call.callHash === undefined) return;

  const paid: RunState[] = [];
  for (const run of kind === "job" ? await readUnhashedJobs(client) : await readUnhashedBatches(client))
    if ((await mayRepeat(client, call, run)) && (await mayHavePaid(client, run, signal))) paid.push(run);

  const verdicts = await Promise.all(paid.map((run) => compareWork(client, call, run, signal)));
  const same = paid.filter((_, at) => verdicts[at] === true);
  if (same.length > 0) throw await runUnmatched(client, kind, same, { isSame: true });

  const unknown = paid.filter((_, at) => verdicts[at] === undefined);
  const claimed = unknown.length === 0 ? [] : await claimStop(client, kind, unknown, signal);
  const runs = claimed.length > 0 ? claimed : await readStoppedSince(client, kind, call);
  if (runs.length > 0) throw await runUnmatched(client, kind, runs, { isSame: false });
}

/** A run with an earlier loader's hash can only be missed by custom code, on its engine and with its label or size. */
async function mayRepeat({ keyStore }: JobClient, call: Call, run: RunState): Promise<boolean> {
  const [attempt] = run.parts.flat();
  if (run.callHash === undefined || attempt === undefined) return true;

  const pkg = toPackage(call.package);
  const { engine } = pkg.manifest;
  const isReady = engine.name === "quickjs" && programOfHash(programHashOf(pkg)) !== undefined;
  if (isReady || run.split?.taskCount !== call.tasks?.length) return false;

  const record = await keyStore.get(attempt.jobId).catch(() => undefined);
  if (record === undefined) return true;
  return record.requirements.engine.name === engine.name && (run.split !== undefined || record.label === call.label);
}

/** Whether an earlier loader's run is the call's work. Undefined if it has no hash, or its package doesn't tell. */
async function compareWork(
  { requester }: JobClient,
  call: Call,
  run: RunState,
  signal: AbortSignal | undefined,
): Promise<boolean | undefined> {
  if (run.callHash === undefined) return undefined;

  const paid = await requester.fetchPackage(getFirstJob(run), signal && { signal }).catch(() => undefined);
  signal?.throwIfAborted();
  return paid && (await import("./same-work.ts")).isSameWork(paid, toPackage(call.package));
}

/** Marks those of the runs that haven't stopped a call yet, and returns them. */
async function claimStop(
  client: JobClient,
  kind: Kind,
  paid: readonly RunState[],
  signal: AbortSignal | undefined,
): Promise<readonly RunState[]> {
  const { runStore } = client;
  const paidKeys = paid.map(({ key }) => key);

  // Locking a run itself would make its own call skip it.
  const unlock = await waitForLock(() => runStore.lock(LOCK_KEY), LOCK_POLL_MS, signal);
  try {
    const keys = await listUnknownKeys(runStore, paidKeys);
    signal?.throwIfAborted();
    if (keys.length === 0) return [];

    // This comes first, so that a call that no longer finds these runs finds it.
    const at = client.clock.now();
    const { keys: earlier } = await readLastStop(client, kind);
    await runStore.put(LAST_STOP_PREFIX + kind, JSON.stringify({ version: 1, at, keys: [...earlier, ...keys] }));
    for (const key of keys) await markKnown(runStore, key);
    return paid.filter(({ key }) => keys.includes(key));
  } finally {
    await unlock();
  }
}

/** The runs that have stopped another call, if the last stop came after this one began. */
async function readStoppedSince(client: JobClient, kind: Kind, call: Call): Promise<RunState[]> {
  const { at, keys } = await readLastStop(client, kind);
  if (at <= (call.calledAt ?? Infinity)) return [];

  const runs: RunState[] = [];
  for (const key of keys) {
    const run = parseState((await client.runStore.get(key)) ?? "", key);
    if (run !== undefined && (await mayRepeat(client, call, run))) runs.push(run);
  }
  return runs;
}

/** When the last call was stopped, and every run that has stopped one. */
async function readLastStop({ runStore }: JobClient, kind: Kind): Promise<z.infer<typeof lastStopSchema>> {
  const text = await runStore.get(LAST_STOP_PREFIX + kind);
  return text === undefined ? { version: 1, at: 0, keys: [] } : lastStopSchema.parse(JSON.parse(text));
}

/** For an error about a call that differs from the run with its `id`. Empty unless that run is unhashed. */
export function adviseSavedId(run: RunState): string {
  if (!isUnhashed(run)) return "";
  return (
    " If you changed nothing, an update reads your program or data differently. " +
    `Then repeat the call with id: "${toSavedId(run.key)}", which continues what you paid for.`
  );
}

export function savedIdUnknown(): FatalError {
  return new FatalError(
    "RUN_UNKNOWN",
    "This store has no paid run that this call can continue under that id, with these terms and data. Nothing was paid. " +
      "Check the id, or leave it out to pay for new work.",
  );
}

/** Whether a batch is saved under its package's fingerprint, on this market. One with an `id` isn't. */
export function isBatchWithoutId(client: JobClient, { key, fingerprint }: RunState): boolean {
  return key === getBatchKey(client, { fingerprint });
}

async function readUnhashedJobs(client: JobClient): Promise<RunState[]> {
  const { runStore } = client;
  const keys = await listUnknownKeys(runStore, await listUnfinishedKeys(runStore));

  // Without the call's package, a result can only be had while the relays keep the run's own.
  const keptSince = client.clock.now() - PACKAGE_LIFETIME_MS;

  const runs: RunState[] = [];
  for (const run of await readOpenRuns(client, keys, { skipsDamaged: true })) {
    // A job that was requested step by step has no fingerprint, and no call ever continues it.
    const mayBeMissed = isUnhashed(run) && run.fingerprint !== "" && run.createdAt > keptSince;
    if (mayBeMissed && !(await isOfOtherAccount(client, getFirstJob(run)))) runs.push(run);
  }
  return runs;
}

/** A batch's call returns its results at any age, also once it has finished. */
async function readUnhashedBatches(client: JobClient): Promise<RunState[]> {
  const { runStore } = client;

  const runs: RunState[] = [];
  for (const key of await listUnknownKeys(runStore, await runStore.keys(BATCH_PREFIX))) {
    // A batch that can't be read may be another call's, and only stops its own.
    const run = parseState((await runStore.get(key)) ?? "", key);
    if (run === undefined) continue;

    // A caller's own fingerprint finds its batch whatever the package is.
    const hasOwnFingerprint = !/^[0-9a-f]{64}$/.test(run.fingerprint);
    if (!isUnhashed(run) || hasOwnFingerprint) await markKnown(runStore, key);
    else if (isBatchWithoutId(client, run)) runs.push(run);
  }
  return runs.sort((a, b) => a.createdAt - b.createdAt);
}

/** Several accounts and markets can share a store. */
async function isOfOtherAccount({ client, contract, keyStore }: JobClient, jobId: Hex): Promise<boolean> {
  const record = await keyStore.get(jobId).catch(() => undefined);
  if (record === undefined) return false;

  const { address } = contract ?? requireAccount(client);
  const isSameMarket = record.chainId === client.chainId && isAddressEqual(record.market, client.market);
  return !isSameMarket || !isAddressEqual(record.request.requester, address);
}

/** A payment that can't be ruled out counts. */
export async function mayHavePaid(
  client: JobClient,
  { parts }: RunState,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const attempts = parts.flat();
  if (attempts.some(({ end, isOpened }) => end !== undefined || isOpened)) return true;

  for (const { jobId } of attempts) {
    const status = await readPaymentStatus(client, jobId, { signal }).catch(() => undefined);
    signal?.throwIfAborted();
    if (status?.isUnpaid !== true) return true;
  }
  return false;
}

async function runUnmatched(
  client: JobClient,
  kind: Kind,
  runs: readonly RunState[],
  { isSame }: { readonly isSame: boolean },
): Promise<FatalError> {
  const lines = await Promise.all(runs.slice(0, MAX_LISTED).map((run) => describeRun(client, run)));
  if (runs.length > MAX_LISTED) lines.push(`and ${runs.length - MAX_LISTED} more, which are in this error's details`);

  const ids = runs.map(({ key }) => toSavedId(key)).join(" ");
  return new FatalError(
    "RUN_UNMATCHED",
    `This call may repeat a ${kind} that you paid for, which an earlier release saved:\n` +
      `${lines.map((line) => `  ${line}\n`).join("")}Nothing was locked or paid now. ` +
      `To continue that ${kind}, add its id to this call. ` +
      `To pay for a new one, ${isSame ? "give this call an id of its own" : "repeat this call as it is"}.`,
    { details: { ids, jobIds: runs.map(getFirstJob).join(" "), isSame } },
  );
}

async function describeRun({ keyStore }: JobClient, run: RunState): Promise<string> {
  const { key, createdAt, split } = run;
  const jobId = getFirstJob(run);
  const label = (await keyStore.get(jobId).catch(() => undefined))?.label;

  const facts = [
    label && JSON.stringify(label),
    split && `${split.taskCount} ${split.taskCount === 1 ? "task" : "tasks"}`,
    createdAt > 0 && `begun ${new Date(createdAt).toISOString()}`,
    `job ${jobId}`,
  ];
  return `id: "${toSavedId(key)}" (${facts.filter(Boolean).join(", ")})`;
}
