import {
  createSemaphore,
  deriveResultKey,
  encodeFailure,
  FailureCause,
  FatalError,
  Outcome,
  type Package,
  readSharedFile,
  resultHashOf,
  type Semaphore,
} from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { type Hex, hexToBytes } from "viem";
import { mayBeBrowserFault } from "../common/browser-fault.ts";
import { describeFailure } from "../common/describe-failure.ts";
import { type PreviewOptions, previewPackage } from "../programs/preview-package.ts";
import type { JobClient } from "./client.ts";
import { type FittedRun, isSameLimits } from "./fit-limits.ts";
import { hashLocalResult } from "./steps/results/result-hash.ts";
import type { JobRecord } from "./steps/storage/record.ts";
import { updateRecord } from "./steps/storage/update-record.ts";

type Host = { readonly navigator?: { readonly hardwareConcurrency: number } };

/** Half of the cores, so that no run hits a time limit that it would meet alone. */
const MAX_LOCAL_RUNS = Math.min(4, Math.ceil(((globalThis as Host).navigator?.hardwareConcurrency ?? 1) / 2));

const queues = new WeakMap<object, Semaphore>();

/** Runs a package on this machine, once it's its turn among those of the same runner. */
export async function runLocally(
  client: Pick<JobClient, "run">,
  pkg: Package,
  signal?: AbortSignal,
  options: PreviewOptions = {},
): Promise<RunResult> {
  const { run } = client;
  const queue = queues.get(run ?? previewPackage) ?? createSemaphore(MAX_LOCAL_RUNS);
  queues.set(run ?? previewPackage, queue);

  const leave = await queue.enter(signal);
  return previewPackage(pkg, { ...options, signal, run }).finally(leave);
}

/**
 * Refuses a program that fails here, or that needs more than the default limits when nobody knows how much.
 *
 * @throws FatalError `PREVIEW_FAILED`
 */
export function requireFit(pkg: Package, fitted: FittedRun): void {
  const { result } = fitted;
  requireSuccess(result);
  if (result.kind !== "report" || isSameLimits(pkg.manifest.limits, fitted.pkg.manifest.limits)) return;

  throw new FatalError(
    "PREVIEW_FAILED",
    `The program needs more than the default limits, and this machine can't finish it. ${result.detail} ` +
      "You haven't paid. To rely on the providers alone, set its limits and pass localRun: false.",
  );
}

/**
 * Refuses a program that fails here, because it would fail at every provider.
 *
 * @throws FatalError `PREVIEW_FAILED`
 */
export function requireSuccess(result: RunResult): void {
  if (result.kind !== "failed") return;
  const { exitCode, diagnostics } = result;
  const cause = (Object.keys(FailureCause) as (keyof typeof FailureCause)[]).find(
    (name) => FailureCause[name] === result.cause,
  );
  const elsewhere = mayBeBrowserFault(result)
    ? "but this browser couldn't confirm that it fails elsewhere"
    : "and would fail at every provider";

  throw new FatalError(
    "PREVIEW_FAILED",
    `The program fails on this machine (${describeFailure(cause ?? "Trap", exitCode)}), ` +
      `${elsewhere}. You haven't paid. ` +
      `Fix it, or raise its limits.${diagnostics.trim() === "" ? "" : `\n${diagnostics.trimEnd()}`}`,
    { details: { cause: cause ?? "Trap", exitCode } },
  );
}

/**
 * Saves the vote that an honest provider would cast, given a local run. A report is inconclusive, so it isn't saved.
 *
 * @param settledHash What may be a browser's own failure is saved only if its hash is this one, or starts with it.
 * @returns `record` itself if nothing was saved.
 */
export async function saveLocalVote(
  client: JobClient,
  record: JobRecord,
  result: RunResult,
  settledHash?: Hex,
): Promise<JobRecord> {
  if (result.kind === "report") return record;
  const resultKey = deriveResultKey(hexToBytes(record.packageKey), record.jobId);
  const localVote =
    result.kind === "ok"
      ? { outcome: Outcome.Ok, resultHash: hashLocalResult(resultKey, result.output) }
      : { outcome: Outcome.Failed, resultHash: resultHashOf(resultKey, encodeFailure(result)) };
  const isSettled = settledHash !== undefined && localVote.resultHash.startsWith(settledHash);
  if (!isSettled && mayBeBrowserFault(result)) return record;

  return updateRecord(client, record.jobId, (current) => ({ ...current, localVote }));
}

/**
 * Gets a job's package back from the relays, with the files that it shares, such as an interpreter.
 *
 * @throws RetryableError `PACKAGE_NOT_ON_RELAYS`, `BLOCK_NOT_FOUND`
 */
export async function fetchWholePackage(
  { requester, relays }: Pick<JobClient, "requester" | "relays">,
  jobId: Hex,
  signal?: AbortSignal,
): Promise<Package> {
  const call = signal ? { signal } : {};
  const { manifest, files } = await requester.fetchPackage(jobId, call);
  const whole = new Map(files);
  for (const [name, file] of Object.entries(manifest.shared ?? {}))
    whole.set(name, await readSharedFile(file, (cid) => relays.getBlock(cid, call)));
  return { manifest, files: whole };
}
