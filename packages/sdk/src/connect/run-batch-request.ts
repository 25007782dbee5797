import { withPlainJson } from "../internal/with-plain-json.ts";
import { runBatchDraft } from "../jobs/batch/run-batch.ts";
import type { BatchOptions } from "../jobs/batch/types.ts";
import type { BatchDraft } from "../jobs/prepare/types.ts";
import { loadReleasedWork } from "../legacy/released-work.ts";
import { type BatchResult, decodeResults } from "./batch.ts";
import { hashBatchCall } from "./call-hash.ts";
import { type Call, toBatchDraft } from "./drafts.ts";
import type { WithFrontEnd } from "./front-end.ts";
import type { BatchRequest, WithWarnings } from "./job-request.ts";
import type { Notes } from "./run-notes.ts";

/** The warning for a batch that is found by its call, and not by its package. */
export const CHANGED_READING: string =
  "This batch began when its program or data was read differently, as by an earlier release. Jobs that were " +
  "requested then keep their results, which may be among the corrected results on the upgrade page. " +
  "To pay for all tasks again, use a new id or output folder.";

/** A connection's `runBatch`. Unlike a paid job, a batch has to load, because its remaining jobs need a package. */
export async function runBatchRequest(
  call: Call & WithWarnings,
  request: WithFrontEnd<BatchRequest>,
  options: BatchOptions,
): Promise<BatchResult & Notes> {
  const { client, warn, warnings } = call;
  const callHash = await hashBatchCall(client, request);
  const loaded = await toBatchDraft(call, request);
  const isUnchanged = callHash === (await hashBatchCall(client, request));

  const draft: BatchDraft = {
    ...loaded.draft,
    callHash: isUnchanged ? callHash : undefined,
    loadReleased: async () => (await loadReleasedWork(call, request, false)).map(({ pkg }) => pkg),
    onChangedReading: () => warn(CHANGED_READING),
  };
  const batch = await runBatchDraft(client, draft, options);
  return withPlainJson({ ...decodeResults(batch), warnings, tables: loaded.tables });
}
