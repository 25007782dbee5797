import { toPackage } from "../../common/encode-files.ts";
import type { JobClient } from "../client.ts";
import { getBatchKey, identifyBatch, isSavedId, toAlias } from "../engine/identity.ts";
import { loadState } from "../engine/saved-state.ts";
import type { RunState } from "../engine/state.ts";
import { isPython } from "../interpreter.ts";
import type { BatchDraft } from "../prepare/types.ts";
import { listKeysOfCall } from "../storage/run-index.ts";
import { isUnhashed } from "./call-hash.ts";
import { type Match, matchRuns, type SavedRuns } from "./match-runs.ts";
import { savedIdUnknown, stopForUnhashedRuns } from "./unhashed-runs.ts";

/**
 * Points a draft to its saved batch, which may have begun as another package. Without one, it returns the same draft.
 *
 * @throws FatalError `RUN_UNMATCHED`, `RUN_UNKNOWN`
 */
export async function withSavedBatch(client: JobClient, draft: BatchDraft, signal?: AbortSignal): Promise<BatchDraft> {
  const current = toPackage(draft.package);
  const { value: found } = await matchRuns({ ...draft, package: current }, openBatches(client, draft)).next();
  const match = found ?? (await findNamedBatch(client, draft));
  if (match === undefined) {
    if (draft.fingerprint === undefined) await stopForUnhashedRuns(client, "batch", draft, signal);
    return draft;
  }

  const { run, pkg, isChanged, isPreviousVersion } = match;

  // All of a batch's tasks get the same version of a ready program.
  const kept = isPreviousVersion ? pkg : undefined;
  return {
    ...draft,
    fingerprint: run.fingerprint,
    isChanged: isChanged || draft.isChanged,
    package: kept ?? draft.package,
  };
}

/** The unhashed batch that the caller has named by its key. */
async function findNamedBatch(client: JobClient, { id }: BatchDraft): Promise<Match<RunState> | undefined> {
  if (id === undefined || !isSavedId(id)) return undefined;

  const run = await loadState(client.runStore, getBatchKey(client, { id }));
  if (run === undefined) throw savedIdUnknown();
  return isUnhashed(run) ? { run, isChanged: true } : undefined;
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
  };
}
