import { fromUtf8 } from "../bytes.ts";
import { FatalError } from "../errors.ts";
import type { FailureCause } from "../protocol/job.ts";
import { readArchive } from "./archive.ts";

/** The result of one task. */
export type TaskResult =
  | { readonly kind: "ok"; readonly output: Uint8Array }
  | { readonly kind: "failed"; readonly cause: keyof typeof FailureCause; readonly exitCode: number };

/**
 * Reads the result of a package with tasks, a tar archive with one file per task, and returns them in order.
 *
 * @throws FatalError `RESULT_MALFORMED` for anything else.
 */
export function readTaskResults(archive: Uint8Array): TaskResult[] {
  const entries = readArchive(archive);
  if (entries === undefined) throw malformed();
  return entries.map(({ name, content }, index) => {
    if (name === `${index + 1}`) return { kind: "ok", output: content };
    if (name === `${index + 1}.failed`) return { kind: "failed", ...readFailure(content) };
    throw malformed();
  });
}

function readFailure(content: Uint8Array): Omit<Extract<TaskResult, { kind: "failed" }>, "kind"> {
  try {
    const { cause, exitCode } = JSON.parse(fromUtf8(content));
    return { cause, exitCode };
  } catch {
    throw malformed();
  }
}

function malformed(): FatalError {
  return new FatalError(
    "RESULT_MALFORMED",
    "This isn't a result of several tasks. Did the job come from `quorate job map`?",
  );
}
