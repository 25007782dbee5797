import type { Package } from "@quorate/core";
import { toPackage } from "../../internal/encode-files.ts";
import { toPreviousVersion } from "../../legacy/previous-version.ts";
import type { JobClient } from "../client.ts";
import { BATCH_PREFIX, identifyBatch, toAlias } from "../engine/identity.ts";
import { loadState } from "../engine/saved-state.ts";
import type { RunState } from "../engine/state.ts";
import { getNewerInterpreter } from "../fallback.ts";
import type { BatchDraft } from "../prepare/types.ts";
import { listKeysOfCall } from "../storage/run-index.ts";

/** Points a draft to the batch that began as another package: before an update, or on the default Python. */
export async function withEarlierBatch(client: JobClient, draft: BatchDraft): Promise<BatchDraft> {
  if ((await findOfPackage(client, draft)) !== undefined) return draft;

  const moved = await findMoved(client, draft);
  if (moved !== undefined) return { ...draft, fingerprint: moved.fingerprint };

  // It continues with the version of its ready program that it began with.
  const previous = await toPreviousVersion(toPackage(draft.package));
  const pinned = previous && { ...draft, package: previous };
  if (pinned !== undefined && (await findOfPackage(client, pinned)) !== undefined) return pinned;

  const ofCall = await findOfCall(client, draft);
  const released = ofCall === undefined ? await findOfRelease(client, draft) : undefined;

  // Releases ignored a script's header, and all of a batch's tasks get the same interpreter.
  if (released !== undefined && released.pkg.manifest.program !== draft.package.manifest.program) {
    draft.onChangedReading?.();
    return { ...draft, package: released.pkg };
  }

  const earlier = ofCall ?? released?.saved;
  if (earlier === undefined) return draft;

  draft.onChangedReading?.();
  return { ...draft, fingerprint: earlier.fingerprint };
}

async function findOfPackage(client: JobClient, draft: BatchDraft): Promise<RunState | undefined> {
  const { key, fingerprint } = identifyBatch(client, draft);
  const saved = await loadState(client.runStore, key);
  return saved?.fingerprint === fingerprint ? saved : undefined;
}

/** The batch that its preview moved to the interpreter that this draft chooses. */
async function findMoved(client: JobClient, draft: BatchDraft): Promise<RunState | undefined> {
  if (getNewerInterpreter(draft.package) === undefined) return undefined;

  const { key, fingerprint } = identifyBatch(client, draft);
  for (const each of draft.id === undefined ? await listKeysOfCall(client.runStore, toAlias(key)) : [key]) {
    const saved = await loadState(client.runStore, each);
    if (saved?.moved?.fingerprint === fingerprint) return saved;
  }
  return undefined;
}

async function findOfCall(client: JobClient, draft: BatchDraft): Promise<RunState | undefined> {
  const { id, callHash } = draft;
  if (callHash === undefined) return undefined;

  const keys = id === undefined ? await listKeysOfCall(client.runStore, callHash) : [identifyBatch(client, draft).key];
  for (const key of keys) {
    const saved = await loadState(client.runStore, key);
    if (saved?.callHash === callHash) return saved;
  }
  return undefined;
}

async function findOfRelease(
  client: JobClient,
  draft: BatchDraft,
): Promise<{ readonly saved: RunState; readonly pkg: Package } | undefined> {
  const prefix = draft.id === undefined ? BATCH_PREFIX : identifyBatch(client, draft).key;
  if (draft.loadReleased === undefined || (await client.runStore.keys(prefix)).length === 0) return undefined;

  for (const { manifest, files } of await draft.loadReleased()) {
    const saved = await findOfPackage(client, { ...draft, package: { manifest, files } });
    if (saved !== undefined && saved.callHash === undefined) return { saved, pkg: { manifest, files } };
  }
  return undefined;
}
