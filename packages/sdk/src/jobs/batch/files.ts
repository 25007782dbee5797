import { equalBytes } from "@noble/curves/utils.js";
import { FatalError } from "@quorate/core";
import { encodeFiles } from "../../common/encode-files.ts";
import type { BatchParameters } from "./types.ts";

/**
 * The tasks of a job share one folder. Of two files with one name, all of them would read the last.
 *
 * @throws FatalError `BATCH_INVALID`
 */
export function requireDistinctFiles(pkg: BatchParameters["package"], tasks: BatchParameters["tasks"]): void {
  const seen = new Map(encodeFiles(pkg.files));
  for (const [number, task] of tasks.entries()) {
    for (const [name, bytes] of encodeFiles(task.files ?? {})) {
      const other = seen.get(name);
      if (other !== undefined && !equalBytes(other, bytes)) {
        throw new FatalError(
          "BATCH_INVALID",
          `The file ${name} of tasks[${number}] has the name of another file in this batch. You haven't paid. ` +
            "Give each task's file its own name, and pass that name in args or stdin.",
        );
      }
      seen.set(name, bytes);
    }
  }
}
