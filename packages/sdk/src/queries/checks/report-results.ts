// `finishChecks`, for the real calls and the mock.
import { isQuorateError } from "@quorate/core/internal";
import { type ResultSource, reportResults } from "../../common/report-results.ts";
import { validateFinishAll } from "./parameters.ts";
import type { CheckResult, FinishChecksOptions } from "./types.ts";

/** Where the unreported checks are. `finish` doesn't wait for a reply. */
export type CheckSource<Key> = Omit<ResultSource<Key, CheckResult>, "kind">;

/** Reports the checks that have ended, except those that are erased meanwhile. */
export async function reportChecks<Key>(source: CheckSource<Key>, options: FinishChecksOptions): Promise<void> {
  validateFinishAll(options);

  const finish = async (id: string): Promise<CheckResult | undefined> => {
    const result = await source.finish(id).catch(ignoreErased);
    return result?.status === "pending" ? undefined : result;
  };
  const markReported = (result: CheckResult): Promise<void> => source.markReported(result).catch(ignoreErased);
  await reportResults({ ...source, kind: "check", finish, markReported }, options);
}

function ignoreErased(error: unknown): undefined {
  if (!isQuorateError(error, "CHECK_UNKNOWN")) throw error;
}
