// Takes a link's job to its published result.
//
// Nobody pays twice: a call holds its link's lock, and notes its job under the hash of the data before it pays. A later
// call with that data continues the noted job, whatever its terms are, and whichever command finished it.
// Without a note, `paid-jobs.ts` finds what other machines have paid for.
import { FatalError, isQuorateError, type Package, readProgramResult, waitForLock } from "@quorate/core/internal";
import type { Hex } from "viem";
import { requireAccount } from "../chain/sending/send-call.ts";
import { toPackage } from "../common/encode-files.ts";
import { withPlainJson } from "../common/with-plain-json.ts";
import { cancelJob } from "../jobs/cancel-job.ts";
import type { JobClient } from "../jobs/client.ts";
import { toRun } from "../jobs/engine/saved-state.ts";
import { finishJob } from "../jobs/finish-job.ts";
import { runLocally } from "../jobs/local-run.ts";
import type { JobDraft, PrepareHooks } from "../jobs/prepare/types.ts";
import { isUnpaid, resumeRun } from "../jobs/run-job.ts";
import type { TaggedJobs } from "../jobs/steps/payment/tagged-jobs.ts";
import { NO_EVIDENCE_WARNING } from "../jobs/steps/results/certify-job.ts";
import { findRun } from "../jobs/storage/run-record.ts";
import type { RunOptions, RunOutput } from "../jobs/types.ts";
import { withJob, withRunOfJob } from "../jobs/with-job.ts";
import { isDraw } from "../verify/parse/announcement.ts";
import { parseLink } from "../verify/parse/link.ts";
import type { LinkSource } from "../verify/parse/link-blocks.ts";
import { encodeLinkFile, isLinkFile, parseLinkFile } from "../verify/parse/link-file.ts";
import { getKeptUntil, type OpenedLink, openLink } from "../verify/read/read-link.ts";
import { areFounders } from "./founders.ts";
import {
  getJobNoteKey,
  getLinkKey,
  type LinkNotes,
  listJobNotes,
  openLinkNotes,
  readJobNote,
  saveJobNote,
} from "./link-notes.ts";
import { findResult, planLinkJob, publishLinkJob, replanLinkJob } from "./link-steps.ts";
import { organizerWording } from "./organizer-wording.ts";
import { comparePaidJobs, describePaidJobs, getJobTag, type PaidJobs, searchLinkJobs } from "./paid-jobs.ts";
import { isDataPublic, type PlannedJob, type ResultPlan, requireLockedList } from "./plan-result.ts";
import { keepLink } from "./publish-result.ts";
import type { LinkChoice, LinkPlan, RunLinkOptions, RunLinkOutput } from "./types.ts";

/** A link, and how its caller loads the job. */
export type LinkJob = LinkChoice & {
  /** Its job is compared with the link before anything is locked or paid. */
  readonly load: (opened: OpenedLink, notes: LinkNotes) => Promise<JobDraft>;
  readonly warn: (message: string) => void;
};

type LinkRun = {
  readonly client: JobClient;
  readonly source: LinkSource;
  readonly notes: LinkNotes;
  readonly job: PlannedJob;
  readonly options: RunLinkOptions;
  readonly warn: LinkJob["warn"];
  plan: ResultPlan;
  /** What the account has paid for besides. Set before a new job is prepared. */
  paid?: { readonly search: TaggedJobs; readonly others: readonly Hex[] };
  /** How many results the link had when this call's plan was confirmed. */
  knownResults?: number;
};

type Published = NonNullable<ResultPlan["published"]>;

const POLL_MS = 250;

/** Ends a run whose local result turns out to be on the link. */
class AlreadyPublished extends Error {
  readonly opened: OpenedLink;
  readonly result: Published;

  constructor(opened: OpenedLink, result: Published) {
    super();
    this.opened = opened;
    this.result = result;
  }
}

/** What the connection's `runLink` and a browser's share. */
export async function runLinkJob(client: JobClient, job: LinkJob, options: RunLinkOptions): Promise<RunLinkOutput> {
  const source = isLinkFile(job.link) ? parseLinkFile(job.link) : parseLink(job.link);
  const tryLock = () => client.runStore.lock(getLinkKey(source));

  let unlock = await tryLock();
  if (unlock === undefined) job.warn("Another call is running this link, so this one waits for it.");
  unlock ??= await waitForLock(tryLock, POLL_MS, options.signal);

  try {
    return await runLocked(client, source, job, options).catch(async (error: unknown) => {
      if (!isQuorateError(error, "LINK_JOB_PAID")) throw error;

      await cancelJob(client, error.details?.jobId as Hex, { signal: options.signal });
      return await runLocked(client, source, job, options, { isOvertaken: true });
    });
  } finally {
    await unlock();
  }
}

async function runLocked(
  client: JobClient,
  source: LinkSource,
  { load, shows, warn }: LinkJob,
  options: RunLinkOptions,
  { isOvertaken = false } = {},
): Promise<RunLinkOutput> {
  const { signal } = options;
  const notes = openLinkNotes(client.runStore, source);
  const opened = await openLink(client, source, { signal });
  const draft = await load(opened, notes);
  const pkg = toPackage(draft.package);

  const note = await readJobNote(notes, getJobNoteKey(pkg));
  // A run whose second panel was overtaken by another machine's job gives way to that.
  const paidJobId = note && !isOvertaken ? await findPaidJob({ client, options }, note.jobId) : undefined;
  // A call that was declined agreed to show nothing.
  const isNoteBinding = paidJobId !== undefined || note?.showsData === false;
  const showsData = parseShows(opened, pkg, shows) ?? (isNoteBinding ? note?.showsData : undefined);
  const job = { requester: requireAccount(client.client).address, pkg, showsData };
  const run: LinkRun = { client, source, notes, job, options, warn, plan: await planLinkJob(opened, job) };
  if (run.plan.published !== undefined) {
    requireLockedList(opened, pkg);
    return await keepPublished(run, opened, run.plan.published);
  }

  const published = findResult(opened, paidJobId);
  if (published !== undefined) return await keepPublished(run, opened, published);
  if (paidJobId !== undefined) return await followJob(run, (call) => continueJob(client, paidJobId, call));

  const search = await searchLinkJobs(client, opened, signal);
  const { same, others } = await comparePaidJobs(client, opened, search, { pkg, derivesKeys: true, signal });
  if (same !== undefined) return await adoptJob(run, opened, same, draft.localRun !== false);

  run.paid = { search, others };
  const tag = getJobTag(opened, search, { showsData: run.plan.showsData, derivesKeys: true });
  try {
    // Where a link hides its data, only the local result tells whether it has this count already.
    const localRun = opened.results.length > 0 ? draft.localRun || true : draft.localRun;
    return await startJob(run, { ...draft, tag, localRun });
  } catch (error) {
    if (!(error instanceof AlreadyPublished)) throw error;
    return await keepPublished(run, error.opened, error.result);
  }
}

/** Continues a job that was found on chain. It shows no data that its own call hid, unless this one says so. */
async function adoptJob(
  run: LinkRun,
  opened: OpenedLink,
  { jobId, hidesData }: NonNullable<PaidJobs["same"]>,
  verify: boolean,
): Promise<RunLinkOutput> {
  const published = findResult(opened, jobId);
  if (published !== undefined) return await keepPublished(run, opened, published);

  run.plan = await planLinkJob(opened, { ...run.job, showsData: run.job.showsData ?? !hidesData });
  return await followJob(run, (call) => continueJob(run.client, jobId, { verify, ...call }));
}

async function continueJob(client: JobClient, jobId: Hex, call: RunOptions): Promise<RunOutput> {
  const run = await withRunOfJob(client, jobId, async (state) => toRun(state));
  call.onEvent?.({ type: "resumed", jobId, run });
  return await resumeRun(client, jobId, { verify: false, ...call });
}

function startJob(run: LinkRun, draft: JobDraft): Promise<RunLinkOutput> {
  const { client, job, options } = run;
  const hooks: PrepareHooks = {
    ...draft.hooks,
    async confirmPlan(plan, providers) {
      await confirmPlan(run, plan.result?.kind === "ok" ? plan.result.output : undefined);
      await draft.hooks?.confirmPlan?.(plan, providers);
    },
  };
  const planned = { ...draft, hooks };

  // A request that an earlier call left unpaid is continued without a preparation.
  const beforePayment = async (): Promise<void> => {
    if (run.knownResults !== undefined) return;

    const runsHere = draft.localRun !== false && draft.draw === undefined;
    const local = runsHere ? await runLocally(client, job.pkg, options.signal) : undefined;
    await confirmPlan(run, local?.kind === "ok" ? local.output : undefined);
  };

  const start = (call: RunOptions): Promise<RunOutput> =>
    withJob(client, { ...planned, load: async () => planned }, { ...call, opensNow: true }, (session) =>
      finishJob(session, call),
    );
  return followJob(run, start, beforePayment);
}

/** Notes a run's jobs, and publishes its result before the run counts as finished. */
async function followJob(
  run: LinkRun,
  start: (call: RunOptions) => Promise<RunOutput>,
  beforePayment?: () => Promise<void>,
): Promise<RunLinkOutput> {
  const { confirmPlan: _confirmPlan, onPublish: _onPublish, onResult, ...call } = run.options;

  // Events can't be awaited. So their notes are queued, and a payment waits for its own.
  let noted = Promise.resolve();
  const note = (jobId: Hex): Promise<void> => {
    const { showsData } = run.plan;
    const saved = noted.then(() => saveJobNote(run.notes, getJobNoteKey(run.job.pkg), { jobId, showsData }));
    noted = saved.catch(() => {});
    return saved;
  };

  let output: RunLinkOutput | undefined;
  const job = await start({
    ...call,
    onEvent(event) {
      if (event.type === "requested" || event.type === "resumed") void note(event.jobId);
      call.onEvent?.(event);
    },
    async confirm(proposal) {
      await beforePayment?.();
      await note(proposal.jobId);

      const panel = proposal.selection.chosen.map(({ offer }) => offer.provider);
      const { roster } = run.client;
      if (roster !== undefined && !areFounders(panel, roster)) run.warn(organizerWording.otherProviders);
      return (await call.confirm?.(proposal)) !== false;
    },
    async onResult(result) {
      await note(result.jobId);
      const opened = await publish(run, result.jobId);
      if (findResult(opened, result.jobId)?.certificate.evidence === undefined) run.warn(NO_EVIDENCE_WARNING);

      output = await toOutput(run, opened, result, result);
      await onResult?.(output);
    },
  }).finally(() => noted);
  return withPlainJson({ ...(output as RunLinkOutput), job });
}

/** @param output The local result. */
async function confirmPlan(run: LinkRun, output: Uint8Array | undefined): Promise<void> {
  const { client, source, job, options } = run;
  const { opened, plan } = await replanLinkJob(client, source, { ...job, output, signal: options.signal });
  if (plan.published !== undefined) throw new AlreadyPublished(opened, plan.published);
  run.plan = plan;

  const isDrawn = isDraw(opened.announcement.program);
  const { search, others: found } = run.paid as NonNullable<LinkRun["paid"]>;
  const others = [...new Set([...found, ...(await listNotedJobs(run, opened))])];
  const isRecount = opened.results.length > 0 || others.length > 0;
  const mayBePaid = !search.isComplete;
  const next = isDrawn && opened.lockedAt === undefined ? "lock" : "pay";
  const warnings = [...describePaidJobs(search, { others }), ...plan.warnings];

  if (!(await ask(run, { next, warnings, isRecount, mayBePaid, preview: isDrawn ? undefined : output }))) {
    if (mayBePaid) throw searchIncomplete();
    const advice = isRecount
      ? " The link has another result or paid job. To pay for a recount, agree in confirmPlan."
      : "";
    throw new FatalError("RUN_DECLINED", `This call locked and paid nothing.${advice}`);
  }
  run.knownResults = opened.results.length;
}

async function ask({ options, plan, warn }: LinkRun, question: Omit<LinkPlan, "showsData">): Promise<boolean> {
  for (const warning of question.warnings) warn(warning);

  const answer = await options.confirmPlan?.({ ...question, showsData: plan.showsData });
  return question.isRecount || question.mayBePaid ? answer === true : answer !== false;
}

function searchIncomplete(): FatalError {
  return new FatalError(
    "SEARCH_INCOMPLETE",
    "Your RPC endpoints can't show whether your account has already paid for this link, so this call locked and paid " +
      "nothing. Use one that keeps 30 days of events and searches long ranges of blocks. Or, if you're sure, agree " +
      "when you're asked: in confirmPlan, or in a terminal without --yes.",
  );
}

/** A paid job with the same data would have been continued, so these have other data. */
async function listNotedJobs(run: LinkRun, opened: OpenedLink): Promise<readonly Hex[]> {
  const notes = await listJobNotes(run.notes);
  const paid = await Promise.all(notes.map(({ jobId }) => findPaidJob(run, jobId)));

  return paid.filter((jobId) => jobId !== undefined).filter((jobId) => findResult(opened, jobId) === undefined);
}

/** The latest job of a run that has its result or may still get one. Undefined if it's unpaid, or has failed for good. */
async function findPaidJob(
  { client, options }: Pick<LinkRun, "client" | "options">,
  jobId: Hex,
): Promise<Hex | undefined> {
  const run = await findRun(client.runStore, jobId);
  const [first, last] = [run?.attempts[0], run?.attempts.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  if (last.end?.outcome === "result") return last.jobId;

  return run?.finishedAt !== undefined || (await isUnpaid(client, first, options.signal)) ? undefined : last.jobId;
}

async function publish(run: LinkRun, jobId: Hex): Promise<OpenedLink> {
  const { client, source, plan, knownResults = 0, warn } = run;
  const { signal, onPublish } = run.options;

  try {
    return await publishLinkJob(client, source, {
      jobId,
      showsData: plan.showsData,
      knownResults,
      confirmRecount: (warning) =>
        ask(run, { next: "publish", warnings: [warning], isRecount: true, mayBePaid: false, preview: undefined }),
      onPublishing: () => onPublish?.("waiting"),
      onRecording: () => onPublish?.("recording"),
      signal,
    });
  } catch (error) {
    if (!signal?.aborted && isQuorateError(error))
      warn(`Job ${jobId} has its result. To publish it, run the link again with the same data. You won't pay twice.`);
    throw error;
  }
}

/** The call that published it may have stopped before the servers granted their year. */
async function keepPublished(run: LinkRun, opened: OpenedLink, result: Published): Promise<RunLinkOutput> {
  const { signal, onResult } = run.options;
  await keepLink(run.client, opened, signal);

  const output = await toOutput(run, opened, { jobId: result.jobId, bytes: result.certificate.result });
  await onResult?.(output);
  return output;
}

async function toOutput(
  { client, options: { signal } }: LinkRun,
  opened: OpenedLink,
  { jobId, bytes }: Pick<RunOutput, "jobId" | "bytes">,
  job?: RunOutput,
): Promise<RunLinkOutput> {
  const text = new TextDecoder().decode(readProgramResult(bytes).output);
  const keptUntil = await getKeptUntil(client.relays, opened, { signal });
  return withPlainJson({ jobId, bytes, text, job, file: encodeLinkFile(opened), keptUntil });
}

/** Whether the caller asks for the data to be shown. Undefined if they don't say. */
function parseShows({ announcement }: OpenedLink, pkg: Package, shows: LinkChoice["shows"]): boolean | undefined {
  if (shows === "everything" && announcement.program.name === "stv" && !isDataPublic(pkg))
    throw new FatalError(
      "LINK_RULES_DIFFER",
      "These ballots could identify voters, and the link didn't announce them as public, so it can't show everything.",
    );
  if (shows === "program" && announcement.program.name === "stv" && isDataPublic(pkg))
    throw new FatalError(
      "LINK_RULES_DIFFER",
      "This link's rules show its ballots, so it can't hide them. Nothing was paid.",
    );
  return shows && shows === "everything";
}
