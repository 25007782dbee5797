// Whether a saved run is the one that a call means. The call itself decides first, so no change to a loader, a default
// or an engine can strand a run. Failing that, the package and the terms do.
import type { Package } from "@quorate/core";
import { toPreviousVersion } from "../../legacy/previous-version.ts";
import type { JobRecord } from "../../requester/storage/record.ts";
import type { JobClient } from "../client.ts";
import { getNewerInterpreter } from "../fallback.ts";
import { withLimits } from "../fit-limits.ts";
import { withGivenPrice } from "../prepare/price.ts";
import type { JobDraft } from "../prepare/types.ts";
import { resolveRunTerms } from "../pricing/prices.ts";
import { readOpenRuns } from "../storage/open-runs.ts";
import { listKeysOfCall, listUnclosedKeys } from "../storage/run-index.ts";
import { findChangedTerm } from "./changed-terms.ts";
import { getRunKey, hasIdentity, identifyJob, type JobIdentity, joinIdentities, toAlias } from "./identity.ts";
import { loadState } from "./saved-state.ts";
import { getFirstJob, type RunState } from "./state.ts";

/** What is known of a call before anything is loaded. */
export type JobCall = Omit<JobDraft, "package">;

/** A draft with its seed, if it's a draw, and with its files encoded. */
export type PackagedDraft = JobCall & { readonly package: Package };

/** For a difference that no single term explains. */
export const OTHER_WORK = "another program, other data or other terms";

/**
 * The runs that this very call started, and may continue.
 *
 * @throws FatalError `RUN_DAMAGED`, `RUN_ERASED`
 */
export async function findRunsOfCall(client: JobClient, call: JobCall): Promise<RunState[]> {
  const { id, callHash } = call;
  if (id !== undefined) {
    const saved = await loadState(client.runStore, getRunKey(client, id));
    return saved !== undefined && isSameCall(saved, await readFirstJob(client, saved), call) ? [saved] : [];
  }

  const keys = callHash === undefined ? [] : await listKeysOfCall(client.runStore, callHash);
  return (await readOpenRuns(client, keys)).filter((run) => run.callHash === callHash);
}

/**
 * The runs with a draft's package and terms that it may continue.
 *
 * @throws FatalError `RUN_DAMAGED`, `RUN_ERASED`
 */
export async function findRunsOfPackage(client: JobClient, draft: PackagedDraft): Promise<RunState[]> {
  if (draft.id !== undefined) {
    const saved = await loadState(client.runStore, getRunKey(client, draft.id));
    return saved !== undefined && (await findDifference(client, saved, draft)) === undefined ? [saved] : [];
  }

  const identity = await identifyVersions(client, draft);
  const { keyPrefixes } = identity;
  const keys = await Promise.all(keyPrefixes.map((prefix) => listUnclosedKeys(client.runStore, prefix)));
  if (getNewerInterpreter(draft.package) !== undefined)
    keys.push(await listKeysOfCall(client.runStore, toAlias(keyPrefixes[0])));

  const runs: RunState[] = [];
  for (const run of await readOpenRuns(client, new Set(keys.flat()))) {
    // An alias outlives an unpaid request that another one has replaced.
    if (!hasIdentity(run, identity)) continue;

    const record = await readFirstJob(client, run);
    const changed = record && (await findChangedTerm(record, withGivenPrice(draft), "sufficient"));
    if (changed === undefined) runs.push(run);
  }
  return runs;
}

/** Says how the run with a draft's idempotency key differs from it. Undefined if it's the same job. */
export async function findDifference(
  client: JobClient,
  saved: RunState,
  draft: PackagedDraft,
): Promise<string | undefined> {
  const record = await readFirstJob(client, saved);
  if (isSameCall(saved, record, draft)) return undefined;

  const asked = atAgreedPrice(draft, record);
  const changed = record && (await findChangedTerm(record, withGivenPrice(asked), "exact"));
  if (changed !== undefined) return changed;

  const { fingerprints } = await identifyVersions(client, asked);
  const isSame = fingerprints.includes(saved.fingerprint) || fingerprints[0] === saved.moved?.fingerprint;
  return isSame ? undefined : OTHER_WORK;
}

/** Whether a run has a draft's package, apart from its limits and its engine's version. */
export async function hasPackage(client: JobClient, saved: RunState, draft: PackagedDraft): Promise<boolean> {
  return hasIdentity(saved, identifyDraft(client, atAgreedPrice(draft, await readFirstJob(client, saved))));
}

export function identifyDraft(client: JobClient, draft: PackagedDraft): JobIdentity {
  // Two local runs may choose different limits, and mustn't lead to two payments.
  const unsized = withLimits(draft.package, draft.autoLimits ?? {});
  return identifyJob(client, unsized, resolveRunTerms(withGivenPrice(draft)).options, draft);
}

/** The second identity of a run that its preview has moved to this draft's interpreter. */
export function identifyMoved(client: JobClient, draft: PackagedDraft): RunState["moved"] {
  const { fingerprints, keyPrefixes } = identifyDraft(client, draft);
  return { fingerprint: fingerprints[0], alias: toAlias(keyPrefixes[0]) };
}

/** Also covers the previous version of a ready program. */
async function identifyVersions(client: JobClient, draft: PackagedDraft): Promise<JobIdentity> {
  const previous = await toPreviousVersion(draft.package);
  const other = previous && identifyDraft(client, { ...draft, package: previous });
  return joinIdentities(identifyDraft(client, draft), other);
}

function isSameCall(saved: RunState, record: JobRecord | undefined, call: JobCall): boolean {
  const isPriceAllowed = record === undefined || allowsPrice(call, record);
  return call.callHash !== undefined && call.callHash === saved.callHash && isPriceAllowed;
}

/** A higher price limit is the same job, so it's compared as if it had the job's own. */
function atAgreedPrice(draft: PackagedDraft, record: JobRecord | undefined): PackagedDraft {
  if (record === undefined || !allowsPrice(draft, record)) return draft;
  return { ...draft, options: { ...draft.options, priceCeiling: record.request.priceCeiling } };
}

function allowsPrice({ options: { priceCeiling = 0n } }: JobCall, { request }: JobRecord): boolean {
  return priceCeiling >= request.priceCeiling;
}

function readFirstJob({ keyStore }: JobClient, state: RunState): Promise<JobRecord | undefined> {
  return keyStore.get(getFirstJob(state));
}
