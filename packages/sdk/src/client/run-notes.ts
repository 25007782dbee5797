// A result means little without its warnings and the reading of its tables, so they're saved with its first job.
import type { JobClient } from "../jobs/client.ts";
import { hashJson } from "../jobs/engine/identity.ts";
import { getFirstJob, type RunState } from "../jobs/engine/state.ts";
import { NOTES_NOT_SAVED } from "../jobs/to-draft.ts";
import type { WithTables, WithWarnings } from "./job-request.ts";

export type Notes = WithWarnings & WithTables;

/** Undefined if there's nothing to save. */
export function encodeNotes({ warnings, tables }: Notes): string | undefined {
  return warnings.length + tables.length === 0 ? undefined : JSON.stringify({ warnings, tables });
}

export async function readNotes({ keyStore }: JobClient, run: RunState): Promise<Notes> {
  const record = await keyStore.get(getFirstJob(run));
  if (record?.notes !== undefined) return JSON.parse(record.notes) as Notes;

  const hadNone = record !== undefined && run.callHash !== undefined;
  return hadNone ? { warnings: [], tables: [] } : (JSON.parse(NOTES_NOT_SAVED) as Notes);
}

/** Whether a run is known to have read its tables with other mappings than these. */
export async function hasOtherMapping(client: JobClient, run: RunState, tables: Notes["tables"]): Promise<boolean> {
  const saved = (await readNotes(client, run)).tables;
  const hashMappings = (each: Notes["tables"]): string => hashJson(each.map(({ mapping }) => mapping));
  return saved.length > 0 && hashMappings(saved) !== hashMappings(tables);
}
