import {
  encodeFailure,
  type Failure,
  type FailureCause,
  FatalError,
  FailureCause as failureCauses,
  resultHashOf,
} from "@quorate/core/internal";
import type { Hex } from "viem";
import { describeFailure } from "../../../common/describe-failure.ts";

/** The limit to raise for each cause of failure. */
const LIMITS: Readonly<Partial<Record<FailureCause, string>>> = {
  [failureCauses.FuelExhausted]: "--wall-time (in code: `limits.fuel`)",
  [failureCauses.MemoryExceeded]: "--memory (in code: `limits.memoryBytes`)",
  [failureCauses.OutputExceeded]: "--output (in code: `limits.outputBytes`)",
};

/** Shell exit codes stop at 255, but a WASI program's can be higher. */
const MAX_GUESSED_EXIT_CODE = 65_535;

/**
 * The error for a failure that a panel agreed on. It needs no delivery, because there are few enough failures to hash
 * each one and compare it with the settled hash.
 */
export function agreedFailure(jobId: Hex, resultKey: Uint8Array, hashPrefix: Hex): FatalError {
  const failure = findFailure(resultKey, hashPrefix);
  const words =
    failure === undefined ? "with an exit code above 65535" : describeFailure(getName(failure.cause), failure.exitCode);
  const limit = failure && LIMITS[failure.cause];
  const advice =
    limit === undefined ? "See why with `quorate job preview` (in code: `estimateJob`) and fix it" : `Raise ${limit}`;
  return new FatalError(
    "JOB_FAILED",
    `The program of job ${jobId} failed the same way everywhere: ${words}. ${advice}, then request the job again.`,
    { details: failure === undefined ? {} : { cause: getName(failure.cause), exitCode: failure.exitCode } },
  );
}

function getName(cause: FailureCause): keyof typeof failureCauses {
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
