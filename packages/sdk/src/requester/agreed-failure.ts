import {
  encodeFailure,
  type Failure,
  type FailureCause,
  FatalError,
  FailureCause as failureCauses,
  resultHashOf,
} from "@quorate/core";
import type { Hex } from "viem";
import { failureWords } from "../internal/failure-words.ts";

/** What gives a program more, by the cause of its failure. */
const LIMITS: Readonly<Partial<Record<FailureCause, string>>> = {
  [failureCauses.FuelExhausted]: "--wall-time (in code: `limits.fuel`)",
  [failureCauses.MemoryExceeded]: "--memory (in code: `limits.memoryBytes`)",
  [failureCauses.OutputExceeded]: "--output (in code: `limits.outputBytes`)",
};

/** Shells give 255 at most, a WASI program can give more. */
const MAX_GUESSED_EXIT_CODE = 65_535;

/**
 * The failure that a panel agreed on. It needs no delivery: there are few failures, and the requester can hash each.
 *
 * @param jobId Job.
 * @param resultKey Result key of the job.
 * @param hashPrefix First bytes of the settled hash.
 */
export function failureOf(jobId: Hex, resultKey: Uint8Array, hashPrefix: Hex): FatalError {
  const failure = findFailure(resultKey, hashPrefix);
  const words =
    failure === undefined ? "with an exit code above 65535" : failureWords(nameOf(failure.cause), failure.exitCode);
  const limit = failure && LIMITS[failure.cause];
  const advice =
    limit === undefined
      ? "See why with `quorate job preview` (in code: `previewPackage`) and fix it"
      : `Raise ${limit}`;
  return new FatalError(
    "JOB_FAILED",
    `The program of job ${jobId} failed the same way everywhere: ${words}. ${advice}, then request the job again.`,
    { details: failure === undefined ? {} : { cause: nameOf(failure.cause), exitCode: failure.exitCode } },
  );
}

function nameOf(cause: FailureCause): keyof typeof failureCauses {
  return Object.entries(failureCauses).find(([, value]) => value === cause)?.[0] as keyof typeof failureCauses;
}

function findFailure(resultKey: Uint8Array, hashPrefix: Hex): Failure | undefined {
  for (const cause of Object.values(failureCauses)) {
    const isExit = cause === failureCauses.NonZeroExit;
    for (let exitCode = isExit ? 1 : 0; exitCode <= (isExit ? MAX_GUESSED_EXIT_CODE : 0); exitCode++) {
      const failure = { cause, exitCode };
      if (resultHashOf(resultKey, encodeFailure(failure)).startsWith(hashPrefix)) return failure;
    }
  }
  return undefined;
}
