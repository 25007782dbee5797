import { FatalError } from "../errors.ts";
import { FailureCause } from "../protocol/job.ts";

/** Why a program failed, as every honest provider sees it. */
export type Failure = {
  readonly cause: FailureCause;
  /** Non-zero for `NonZeroExit` (unsigned 32 bits), zero for every other cause. */
  readonly exitCode: number;
};

/** Size of an encoded failure. */
const FAILURE_BYTES = 5;

const causes: readonly number[] = Object.values(FailureCause);

function isFailure({ cause, exitCode }: { cause: number; exitCode: number }): boolean {
  const hasExitCode = cause === FailureCause.NonZeroExit;
  return (
    causes.includes(cause) &&
    Number.isInteger(exitCode) &&
    exitCode < 2 ** 32 &&
    (hasExitCode ? exitCode > 0 : exitCode === 0)
  );
}

/**
 * Encodes the result of a `Failed` outcome: cause (1 byte) ‖ exit code (4 bytes, big-endian). It has no text, which
 * could differ between providers.
 *
 * @throws FatalError `FAILURE_MALFORMED` for an invalid cause or exit code.
 */
export function encodeFailure(failure: Failure): Uint8Array {
  if (!isFailure(failure)) return malformed();
  const bytes = new Uint8Array(FAILURE_BYTES);
  bytes[0] = failure.cause;
  new DataView(bytes.buffer).setUint32(1, failure.exitCode);
  return bytes;
}

function malformed(): never {
  throw new FatalError(
    "FAILURE_MALFORMED",
    "These bytes don't describe a failure. Expected a known cause and its exit code.",
  );
}
