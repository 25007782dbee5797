import { systemClock, unixSeconds } from "@quorate/core/internal";
import type { Context } from "../../framework/context.ts";
import { jobStore } from "./job-stores.ts";

/** Now that the key is unlocked, encrypts the job files that are stored in plaintext. */
export async function encryptPlaintextJobs(context: Context): Promise<void> {
  try {
    await jobStore(context).seal(context.address(), unixSeconds(systemClock));
  } catch (error) {
    // They stay readable as they are, and the next command tries again.
    context.logger.warn("jobs_not_sealed", { error });
  }
}
