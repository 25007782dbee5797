// A run store beside a requester with two unpaid requests, for the lookup of saved runs.
import type { Package } from "@quorate/core";
import { createJobClient, type JobClient } from "../jobs/client.ts";
import { saveState } from "../jobs/engine/saved-state.ts";
import type { RunState } from "../jobs/engine/state.ts";
import { toHashed } from "../jobs/find/call-hash.ts";
import { identifyDraft } from "../jobs/find/find-job.ts";
import { adoptJob } from "../jobs/job-session.ts";
import type { PackagedDraft } from "../jobs/prepare/types.ts";
import { getRequestOptions } from "../jobs/second-panel.ts";
import { ID_PREFIX, indexCall } from "../jobs/storage/run-index.ts";
import { parseTrustPolicy } from "../market/trust/policy.ts";
import { memoryRunStore } from "../store/run-store.ts";
import { scriptPackage } from "./script-package.ts";
import { JOB, setUpUnpaidJobs, type UnpaidJob, type UnpaidJobs } from "./unpaid-jobs.ts";

/** A call on the terms of both requests. */
export const DRAFT: PackagedDraft = { package: scriptPackage("1"), options: getRequestOptions(JOB.record.request) };
export const OTHER_PACKAGE: Package = scriptPackage("2");
export const CALL_HASH: string = "c".repeat(32);

/** What the run's call was, and which request it made. Default: {@link DRAFT} and the first one. */
type Started = Partial<RunState> & { readonly draft?: PackagedDraft; readonly job?: UnpaidJob };

export type SavedRuns = UnpaidJobs & {
  readonly client: JobClient;
  save(run?: Started): Promise<RunState>;
  isLocked(key: string): Promise<boolean>;
};

export async function setUpRuns(): Promise<SavedRuns> {
  const jobs = await setUpUnpaidJobs();
  const { relays, keyStore } = jobs.context;
  const trustPolicy = parseTrustPolicy({ version: 1, allow: [] });
  const runStore = memoryRunStore();
  const client = createJobClient({
    client: jobs.chain.keyClient,
    relays,
    keyStore,
    trustPolicy,
    runStore,
    sources: [],
  });

  const save = async ({ draft = DRAFT, job = JOB, ...changes }: Started = {}): Promise<RunState> => {
    const { keyPrefixes, fingerprints } = identifyDraft(client, draft);
    const identity = { key: keyPrefixes[0] + job.jobId.slice(-8), fingerprint: fingerprints[0], createdAt: Date.now() };
    const run = {
      ...adoptJob(job.record),
      ...identity,
      ...(changes.callHash && toHashed(changes.callHash)),
      ...changes,
    };
    await saveState(runStore, run);
    if (!run.key.startsWith(ID_PREFIX)) await indexCall(runStore, run);
    return run;
  };
  const isLocked = async (key: string): Promise<boolean> => {
    const unlock = await runStore.lock(key);
    await unlock?.();
    return unlock === undefined;
  };
  return { ...jobs, client, save, isLocked };
}
