import { toPackage } from "../../internal/encode-files.ts";
import type { JobClient } from "../client.ts";
import { BATCH_PREFIX, getBatchKey, identifyBatch, toAlias } from "../engine/identity.ts";
import { loadState } from "../engine/saved-state.ts";
import type { RunState } from "../engine/state.ts";
import { isPython } from "../fallback.ts";
import type { BatchDraft } from "../prepare/types.ts";
import { hasUnhashedRun, listKeysOfCall } from "../storage/run-index.ts";
import { getKeptPackage, matchRuns, type SavedRuns } from "./match-runs.ts";

/** The warning for a batch that is found by its call, and not by its package. */
export const CHANGED_READING: string =
  "This batch began when its program or data was read differently, as by an earlier release. Jobs that were " +
  "requested then keep their results, which may be among the corrected results on the upgrade page. " +
  "To pay for all tasks again, use a new id or output folder.";

/** Points a draft to its saved batch, which may have begun as another package. */
export async function withSavedBatch(client: JobClient, draft: BatchDraft): Promise<BatchDraft> {
  const current = toPackage(draft.package);
  const { value: match } = await matchRuns({ ...draft, package: current }, openBatches(client, draft)).next();
  if (match === undefined) return draft;

  const { run, pkg, isChanged, isPreviousVersion } = match;
  if (isChanged) draft.warn?.(CHANGED_READING);

  // All of a batch's tasks get the same interpreter, and the same version of a ready program.
  const kept = isPreviousVersion ? pkg : getKeptPackage(match, current);
  return { ...draft, fingerprint: run.fingerprint, package: kept ?? draft.package };
}

function openBatches(client: JobClient, draft: BatchDraft): SavedRuns<RunState> {
  const { runStore } = client;
  const idKeys = draft.id === undefined ? undefined : [getBatchKey(client, { id: draft.id })];

  const read = async (keys: readonly string[]): Promise<RunState[]> =>
    (await Promise.all(keys.map((key) => loadState(runStore, key)))).filter((run) => run !== undefined);
  const readIndexed = async (hash: string): Promise<RunState[]> =>
    read(idKeys ?? (await listKeysOfCall(runStore, hash)));

  return {
    findByCall: async (callHash) => (await readIndexed(callHash)).filter((run) => run.callHash === callHash),

    async findByPackage(pkg) {
      const { key, fingerprint } = identifyBatch(client, { ...draft, package: pkg });
      const runs = [...(await read([key])), ...(isPython(pkg) ? await readIndexed(toAlias(key)) : [])];
      return runs.filter((run) => run.fingerprint === fingerprint || run.moved?.fingerprint === fingerprint);
    },

    // A batch that can't be read may be another call's, and mustn't stop this one.
    hasUnhashed: async () =>
      hasUnhashedRun(runStore, idKeys ?? (await runStore.keys(BATCH_PREFIX)), read).catch(() => true),
  };
}
