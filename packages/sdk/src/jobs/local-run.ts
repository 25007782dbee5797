import {
  deriveResultKey,
  encodeFailure,
  FailureCause,
  FatalError,
  Outcome,
  type Package,
  readSharedFile,
  resultHashOf,
} from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import { type Hex, hexToBytes } from "viem";
import { describeFailure } from "../internal/describe-failure.ts";
import { previewPackage } from "../requester/preview-package.ts";
import type { JobRecord } from "../requester/record.ts";
import type { JobClient } from "./client.ts";

/** Runs a package on this machine. */
export function runLocally(client: Pick<JobClient, "run">, pkg: Package, signal?: AbortSignal): Promise<RunResult> {
  return previewPackage(pkg, { ...(signal && { signal }), ...(client.run && { run: client.run }) });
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
  throw new FatalError(
    "PREVIEW_FAILED",
    `The program fails on this machine (${describeFailure(cause ?? "Trap", exitCode)}), ` +
      "and would fail at every provider. You haven't paid. " +
      `Fix it, or raise its limits.${diagnostics.trim() === "" ? "" : `\n${diagnostics.trimEnd()}`}`,
    { details: { cause: cause ?? "Trap", exitCode } },
  );
}

/**
 * Saves the vote that an honest provider would cast, given a local run. A report is inconclusive, so it isn't saved.
 */
export async function saveLocalVote(
  { keyStore }: Pick<JobClient, "keyStore">,
  record: JobRecord,
  result: RunResult,
): Promise<JobRecord> {
  if (result.kind === "report") return record;
  const resultKey = deriveResultKey(hexToBytes(record.packageKey), record.jobId);
  const localVote =
    result.kind === "ok"
      ? { outcome: Outcome.Ok, resultHash: resultHashOf(resultKey, result.output) }
      : { outcome: Outcome.Failed, resultHash: resultHashOf(resultKey, encodeFailure(result)) };
  const next = { ...((await keyStore.get(record.jobId)) ?? record), localVote };
  await keyStore.put(next);
  return next;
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
