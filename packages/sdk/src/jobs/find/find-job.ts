import type { Package } from "@quorate/core";
import type { JobClient } from "../client.ts";
import { findChangedTerm } from "../engine/changed-terms.ts";
import { getRunKey, hasIdentity, identifyJob, isSavedId, type JobIdentity, toAlias } from "../engine/identity.ts";
import { loadState } from "../engine/saved-state.ts";
import { getFirstJob, type RunState } from "../engine/state.ts";
import { withLimits } from "../fit-limits.ts";
import { isPython } from "../interpreter.ts";
import { withGivenPrice } from "../prepare/price.ts";
import type { JobCall, PackagedDraft } from "../prepare/types.ts";
import { resolveRunTerms } from "../pricing/prices.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import { readOpenRuns, reopenClosedRuns } from "../storage/open-runs.ts";
import { listKeysOfCall, listUnfinishedKeys } from "../storage/run-index.ts";
import { isUnhashed } from "./call-hash.ts";
import { type Identities, type Match, matchRuns } from "./match-runs.ts";

/** For a difference that no single term explains. */
export const OTHER_WORK = "another program, other data or other terms";

/**
 * Yields the runs that a job's call may continue, whether they have paid or not. It changes no run.
 *
 * @throws FatalError `RUN_DAMAGED`, `RUN_ERASED`
 */
export async function* findJobRuns(client: JobClient, call: JobCall & Identities): AsyncGenerator<Match<RunState>> {
  const { runStore } = client;
  const withPackage = (pkg: Package): PackagedDraft => ({ ...call, package: pkg });

  if (call.id === undefined) {
    await reopenClosedRuns(runStore);
    return yield* matchRuns(call, {
      findByCall: (callHash) => findOpenByCall(client, callHash),
      async findByPackage(pkg) {
        const runs: RunState[] = [];
        for (const label of new Set([call.label, ...(call.otherLabels ?? [])]))
          runs.push(...(await findOpenByPackage(client, { ...withPackage(pkg), label })));
        return runs;
      },
    });
  }

  const saved = await loadState(runStore, getRunKey(client, call.id));
  if (saved === undefined) return;

  const record = await readFirstJob(client, saved);
  const isPriceAllowed = record === undefined || allowsPrice(call, record);
  yield* matchRuns(call, {
    findByCall: async (callHash) => (callHash === saved.callHash && isPriceAllowed ? [saved] : []),
    findByPackage: async (pkg) => ((await findDifference(client, saved, withPackage(pkg))) ? [] : [saved]),
  });

  if (!isSavedId(call.id) || !isUnhashed(saved)) return;

  const changed = record && (await findChangedTerm(record, withGivenPrice(call), "sufficient"));
  if (changed === undefined) yield { run: saved, isChanged: true };
}

async function findOpenByCall(client: JobClient, callHash: string): Promise<RunState[]> {
  const runs = await readOpenRuns(client, await listKeysOfCall(client.runStore, callHash));
  return runs.filter((run) => run.callHash === callHash);
}

async function findOpenByPackage(client: JobClient, draft: PackagedDraft): Promise<RunState[]> {
  const identity = identifyDraft(client, draft);
  const { keyPrefixes } = identity;
  const keys = await Promise.all(keyPrefixes.map((prefix) => listUnfinishedKeys(client.runStore, prefix)));
  if (isPython(draft.package)) keys.push(await listKeysOfCall(client.runStore, toAlias(keyPrefixes[0])));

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
  const asked = atAgreedPrice(draft, record);
  const changed = record && (await findChangedTerm(record, withGivenPrice(asked), "exact"));
  if (changed !== undefined) return changed;

  // A run whose call set no price has none in its fingerprint.
  const unpriced = { ...asked, options: { ...asked.options, priceCeiling: 0n } };
  const isSame = [asked, unpriced].some((each) => {
    const { fingerprints } = identifyDraft(client, each);
    return fingerprints.includes(saved.fingerprint) || fingerprints[0] === saved.moved?.fingerprint;
  });
  return isSame ? undefined : OTHER_WORK;
}

export function identifyDraft(client: JobClient, draft: PackagedDraft): JobIdentity {
  // Two local runs may choose different limits, and mustn't lead to two payments.
  const unsized = withLimits(draft.package, draft.autoLimits ?? {});
  return identifyJob(client, unsized, resolveRunTerms(withGivenPrice(draft)).options, draft);
}

/** A higher price limit, or none, is the same job, so it's compared as if it had the job's own. */
function atAgreedPrice(draft: PackagedDraft, record: JobRecord | undefined): PackagedDraft {
  if (record === undefined || !allowsPrice(draft, record)) return draft;
  return { ...draft, options: { ...draft.options, priceCeiling: record.request.priceCeiling } };
}

function allowsPrice({ options: { priceCeiling } }: JobCall, { request }: JobRecord): boolean {
  return priceCeiling === undefined || priceCeiling >= request.priceCeiling;
}

function readFirstJob({ keyStore }: JobClient, state: RunState): Promise<JobRecord | undefined> {
  return keyStore.get(getFirstJob(state));
}
