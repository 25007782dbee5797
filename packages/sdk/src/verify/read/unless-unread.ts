import { isQuorateError, untilAborted } from "@quorate/core/internal";
import { type Failure, unknown } from "../findings.ts";

/** Waits for a read. One that fails says nothing about the job. A custom transport may ignore the signal. */
export async function unlessUnread<T>(reading: Promise<T>, signal?: AbortSignal): Promise<T | Failure> {
  const aborted = signal === undefined ? [] : [untilAborted(signal).then(() => Promise.reject(signal.reason))];
  try {
    return await Promise.race([reading, ...aborted]);
  } catch (error) {
    return unknown({ code: "chainUnread", detail: isQuorateError(error) ? error.message : undefined });
  }
}
