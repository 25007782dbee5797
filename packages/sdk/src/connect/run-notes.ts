// A result means little without its warnings and the reading of its tables, so they're saved with its first job.
import type { JobClient } from "../jobs/client.ts";
import { getFirstJob, type RunState } from "../jobs/engine/state.ts";
import type { WithTables, WithWarnings } from "./job-request.ts";

export type Notes = WithWarnings & WithTables;

const NOT_SAVED =
  "The warnings of this run and the reading of its tables weren't saved. If an earlier release paid for it, its " +
  "result may be one of the corrected results on the upgrade page. To find out, repeat the call that started it.";

/** Undefined if there's nothing to save. */
export function encodeNotes({ warnings, tables }: Notes): string | undefined {
  return warnings.length + tables.length === 0 ? undefined : JSON.stringify({ warnings, tables });
}

export async function readNotes({ keyStore }: JobClient, run: RunState): Promise<Notes> {
  const record = await keyStore.get(getFirstJob(run));
  if (record?.notes !== undefined) return JSON.parse(record.notes) as Notes;

  const hadNone = record !== undefined && run.callHash !== undefined;
  return { warnings: hadNone ? [] : [NOT_SAVED], tables: [] };
}
