import { FatalError, isQuorateError } from "@quorate/core";
import { previewIsolated, previewOwn } from "../load/preview.ts";
import type { PackageRunner } from "../programs/preview-package.ts";

/** Runs the caller's own program on this machine. */
export const run: PackageRunner = (pkg, { signal = new AbortController().signal, ...options } = {}) =>
  previewOwn(pkg, signal, undefined, options);

/**
 * Unlike the command line, a library doesn't download the providers' Node. The cause's message says how to install it.
 */
export const referenceRun: PackageRunner = async (pkg, { signal = new AbortController().signal } = {}) => {
  try {
    return await previewIsolated(pkg, signal);
  } catch (cause) {
    if (!isQuorateError(cause, "ISOLATION_UNAVAILABLE")) throw cause;
    throw new FatalError(
      "ENGINE_UNAVAILABLE",
      "The providers' answer differs from this computer's, and their exact engine can't run here to settle it, " +
        `so either may be wrong. ${cause.message}`,
      { cause },
    );
  }
};
