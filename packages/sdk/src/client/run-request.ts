// A connection's `runJob` and `runBatch`. Both hash their inputs before and after loading, because a file that changed
// in between mustn't leave its result under the hash of its old content.
import { withPlainJson } from "../common/with-plain-json.ts";
import { runBatchDraft } from "../jobs/batch/run-batch.ts";
import type { BatchOptions } from "../jobs/batch/types.ts";
import { hashBatchCall, hashJobCall } from "../jobs/find/call-hash.ts";
import { finishJob } from "../jobs/finish-job.ts";
import type { JobSession } from "../jobs/job-session.ts";
import type { JobCall, JobDraft } from "../jobs/prepare/types.ts";
import type { RunOptions, RunOutput } from "../jobs/types.ts";
import { type Use, withJob } from "../jobs/with-job.ts";
import { type BatchResult, decodeResults } from "./batch.ts";
import { type Call, type Job, toBatchDraft, toJobCall, toJobDraft } from "./drafts.ts";
import type { WithFrontEnd } from "./front-end.ts";
import type { BatchRequest, WithResult, WithWarnings } from "./job-request.ts";
import { hashInputs } from "./load-work.ts";
import { withResult } from "./parse-result.ts";
import { encodeNotes, hasOtherMapping, type Notes, readNotes } from "./run-notes.ts";

const OTHER_MAPPING =
  "This job was paid for with another mapping, which gives the same data. Its certificate records that mapping. " +
  "To pay for a job with yours, run it again once this call has finished, with a new id if it has one.";

export async function runRequest(
  call: Call & WithWarnings,
  request: Job,
  options: RunOptions,
): Promise<RunOutput & WithResult & Notes> {
  const finish = (session: JobSession) => finishJob(session, options, request.id);
  const { value, ...notes } = await withRequest(call, request, options, finish);
  return withPlainJson({ ...withResult(value), ...notes });
}

/** What identifies a request before it's loaded. */
export async function hashRequest(
  { context, client }: Call,
  request: Job,
): Promise<{ readonly job: JobCall; readonly inputs: string | undefined; readonly callHash: string | undefined }> {
  const job = toJobCall(context, request, "run");
  const inputs = await hashInputs(request);
  const callHash = hashJobCall(client, inputs, { ...job, label: request.label }, request.frontEnd?.defaultTerms);
  return { job, inputs, callHash };
}

/** Finds or prepares a request's run, and holds its lock while `use` runs with it. */
export async function withRequest<T>(
  call: Call & WithWarnings,
  request: Job,
  options: RunOptions,
  use: Use<T>,
): Promise<{ readonly value: T } & Notes> {
  const { client, warn, warnings, calledAt, reservation } = call;
  const { job, inputs, callHash } = await hashRequest(call, request);

  // The loader's warnings wait for the lookup, because a paid run has its own.
  let held: string[] | undefined = [];
  let tables: Notes["tables"] = [];

  const load = async (): Promise<JobDraft> => {
    const loaded = await toJobDraft({ ...call, warn: (text) => (held ? held.push(text) : warn(text)) }, request, "run");
    tables = loaded.tables;

    const isUnchanged = inputs === (await hashInputs(request));
    return {
      ...loaded.draft,
      callHash: isUnchanged ? callHash : undefined,
      getNotes: () => encodeNotes({ warnings, tables }),
    };
  };

  const onLookup: JobDraft["onLookup"] = async (paid) => {
    const isOwn = paid !== undefined && (paid.isChanged || (callHash !== undefined && paid.run.callHash === callHash));
    const notes = isOwn ? await readNotes(client, paid.run) : undefined;

    for (const warning of notes?.warnings ?? held ?? []) warn(warning);
    tables = notes?.tables ?? tables;
    held = undefined;

    if (paid !== undefined && notes === undefined && (await hasOtherMapping(client, paid.run, tables)))
      warn(OTHER_MAPPING);
  };

  const unloaded = { ...job, calledAt, reservation, callHash, warn, load, onLookup, isManaged: true };
  const value = await withJob(client, unloaded, { ...options, opensNow: true }, use);
  return { value, warnings, tables };
}

/** Unlike a paid job, a batch has to load, because its remaining jobs need a package. */
export async function runBatchRequest(
  call: Call & WithWarnings,
  request: WithFrontEnd<BatchRequest>,
  options: BatchOptions,
): Promise<BatchResult & Notes> {
  const { client, warnings, calledAt, reservation } = call;
  const inputs = await hashInputs(request);
  const { draft, tables } = await toBatchDraft(call, request);

  const isUnchanged = inputs === (await hashInputs(request));
  const callHash = isUnchanged ? hashBatchCall(client, inputs, draft.tasks) : undefined;
  const batch = await runBatchDraft(client, { ...draft, calledAt, reservation, callHash }, options);
  return withPlainJson({ ...decodeResults(batch), warnings, tables });
}
