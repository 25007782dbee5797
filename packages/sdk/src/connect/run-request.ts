// A connection's `runJob`. It tries, in this order:
// 1. the paid run that this very call started, found before anything is loaded;
// 2. a paid run of 0.3.0 or 0.4.0, found by the package that their loaders made of the call;
// 3. `runDraft`, which finds a run with the same package and terms, or starts one.
import { FatalError } from "@quorate/core";
import { withPlainJson } from "../internal/with-plain-json.ts";
import { claimPaid, type PaidClaim } from "../jobs/engine/claim.ts";
import { findRunsOfCall, hasPackage, type JobCall } from "../jobs/engine/match-run.ts";
import { getFirstJob, type RunState } from "../jobs/engine/state.ts";
import { finishJob } from "../jobs/finish-job.ts";
import { repeatSession } from "../jobs/resume-session.ts";
import { runDraft } from "../jobs/run-job.ts";
import type { RunOptions, RunOutput } from "../jobs/types.ts";
import { claimReleasedRun } from "../legacy/released-runs.ts";
import { hashJobCall } from "./call-hash.ts";
import { type Call, type Job, type Reloaded, toJobCall, toJobDraft, toPackagedDraft } from "./drafts.ts";
import type { WithWarnings } from "./job-request.ts";
import { encodeNotes, type Notes, readNotes } from "./run-notes.ts";

/** A paid run, with what its own release loaded, if it was found by that. */
type PaidRun = PaidClaim & { readonly released?: Reloaded };

type Repetition = { readonly request: Job; readonly job: JobCall; readonly options: RunOptions };

export async function runRequest(
  call: Call & WithWarnings,
  request: Job,
  options: RunOptions,
): Promise<RunOutput & Notes> {
  const { client, signal, warnings } = call;
  const job = toJobCall(call.context, request, "run");
  const callHash = await hashJobCall(client, request, job.options);

  const own = await findRunsOfCall(client, { ...job, callHash });
  const paid = (await claimPaid(client, own, signal)) ?? (await claimReleasedRun(call, request, job));
  if (paid !== undefined) return await finishPaid(call, paid, { request, job, options }).finally(paid.unlock);

  const { draft, tables } = await toJobDraft(call, request, "run");
  const notes = { warnings, tables };
  // A file that changed in between mustn't leave its result under the hash of its old content.
  const isUnchanged = callHash === (await hashJobCall(client, request, job.options));

  const remembered = { callHash: isUnchanged ? callHash : undefined, getNotes: () => encodeNotes(notes) };
  return withPlainJson({ ...(await runDraft(client, { ...draft, ...remembered }, options)), ...notes });
}

async function finishPaid(
  call: Call & WithWarnings,
  { saved, released }: PaidRun,
  { request, job, options }: Repetition,
): Promise<RunOutput & Notes> {
  const { client, warn } = call;
  const current = await reload(call, request, saved);
  const loaded = typeof current === "object" ? current : released;

  const { warnings, tables } = released === undefined ? await readNotes(client, saved) : (loaded ?? released);
  for (const warning of warnings) warn(warning);
  if (current === "changed") warn(describeChange(saved, job));

  const session = await repeatSession(
    client,
    saved,
    { draft: loaded?.draft ?? job, pkg: loaded?.draft.package },
    options,
  );
  return withPlainJson({ ...(await finishJob(session, options)), warnings: call.warnings, tables });
}

/** Loads a paid run's call again, so that its result can be recomputed without the relays. No failure stops the run. */
async function reload(call: Call, request: Job, saved: RunState): Promise<Reloaded | "changed" | "unavailable"> {
  const warnings: string[] = [];
  try {
    const { draft: given, tables } = await toJobDraft({ ...call, warn: (text) => warnings.push(text) }, request, "run");
    const draft = await toPackagedDraft(call, given);

    const isSame = draft !== undefined && (await hasPackage(call.client, saved, draft));
    return isSame ? { draft, warnings, tables } : "changed";
  } catch (error) {
    call.signal?.throwIfAborted();
    return error instanceof FatalError && !error.code.startsWith("ORIGIN_") ? "changed" : "unavailable";
  }
}

function describeChange(saved: RunState, { id }: JobCall): string {
  return (
    `Job ${getFirstJob(saved)} was paid for when this call's program or data was read differently, as by an earlier ` +
    "release. You get that job's result, which may be one of the corrected results on the upgrade page. " +
    `To pay for a new job, ${id === undefined ? "repeat the call once this one has finished" : "use a new id"}.`
  );
}
