// `job run LINK`: runs the job that a link announces, and shows its result there.
import { FatalError, type Hex, isQuorateError, type Package, shellWord } from "@quorate/core/internal";
import { isUnpaid, MAX_LABEL } from "@quorate/sdk/internal";
import { findRun, type JobClient } from "@quorate/sdk/internal/jobs";
import {
  getKeptUntil,
  isDataPublic,
  isDraw,
  keepLink,
  type LinkClient,
  type LinkSource,
  linkWording,
  type OpenedLink,
  openLink,
  planResult,
  publishResult,
  type ResultPlan,
  requireServed,
} from "@quorate/sdk/internal/links";
import type { Context } from "../../framework/context.ts";
import { preview as runHere } from "../../package/preview.ts";
import { getJobClient } from "../client.ts";
import { loadJob } from "../request/job-request.ts";
import { confirm } from "../request/panel.ts";
import { describeReadyResult } from "../result/print-result.ts";
import { saveResult } from "../result/save-result.ts";
import { shortId } from "../run/progress.ts";
import { continueRun, type Publication } from "../run/run.ts";
import { type RunFlags, runLoadedJob } from "../run/run-loaded.ts";
import { describeKeptUntil } from "./describe-link.ts";
import { getLinkClient } from "./link-client.ts";
import { getJobNotePath, readJobNote, writeJobNote } from "./link-notes.ts";
import { applyLink } from "./link-options.ts";
import { forgetUnpublished, listUnpublished, noteUnpublished } from "./unpublished-jobs.ts";

type Published = NonNullable<ResultPlan["published"]>;

/** Ends a run whose local result turns out to be on the link. */
class AlreadyPublished extends Error {
  readonly result: Published;

  constructor(result: Published) {
    super();
    this.result = result;
  }
}

/** @param argument The link or its file, as typed. */
export async function runLink(context: Context, argument: string, source: LinkSource, flags: RunFlags): Promise<void> {
  const { home, signal } = context;
  const links = await getLinkClient(context);
  const opened = await openLink(links, source, { signal });

  // Where a link hides its data, only the local result tells whether it has this count already.
  const preview = opened.results.length > 0 || flags.preview !== false;
  const label = flags.label ?? opened.announcement.name.slice(0, MAX_LABEL);
  const { program, options } = applyLink(home, opened, { ...flags, preview, label });
  const job = await loadJob(context, program, { ...options, inputs: [argument] });
  const { pkg } = job.work;
  const typed = { ...flags, inputs: job.options.inputs };

  const notePath = getJobNotePath(home, opened.link, pkg);
  const note = readJobNote(notePath);
  const planned = { requester: context.address(), pkg, showsData: parseShow(opened, pkg, typed) ?? note?.showsData };
  let plan = await planResult(opened, planned);
  if (plan.published !== undefined) return await showPublished(context, links, opened, plan.published, typed);

  /** How many results the link had when this command showed its warnings. */
  let knownResults: number | undefined;
  const command = describeCommand(argument, typed);
  const publication: Publication = {
    command,
    onRequested(jobId) {
      noteUnpublished(home, jobId, opened.link.hash);
      writeJobNote(notePath, { jobId, showsData: plan.showsData });
    },
    publish: (client, jobId) =>
      publish(context, { ...client, relays: links.relays }, source, jobId, plan, async (current) => {
        if (current.results.length > (knownResults ?? 0)) await confirmRecount(context, current, command, typed);
      }),
  };

  // The run may have been finished by `job resume`, or begun with other terms.
  if (note !== undefined) {
    const client = await getJobClient(context, { signs: true, judges: true, continues: note.jobId });
    const jobId = await findPaidJob(context, client, note.jobId);
    const published = opened.results.filter((each) => each.state === "found").find((each) => each.jobId === jobId);
    if (published !== undefined) return await showPublished(context, links, opened, published, typed);
    if (jobId !== undefined) return await continueRun(context, client, jobId, typed, publication);
  }

  const onPlan = async (result: Uint8Array | undefined): Promise<void> => {
    const current = await openLink(links, source, { signal });
    plan = await planResult(current, { ...planned, output: result });
    if (plan.published !== undefined) throw new AlreadyPublished(plan.published);
    await requireServed(links.relays, opened, { signal });

    knownResults = current.results.length;
    await warnOfPaidJobs(context, current);
    showPlan(context, current, pkg, plan, result);
  };

  // A request that an earlier command left unpaid is continued without a new plan.
  const beforePayment = async (): Promise<void> => {
    if (knownResults !== undefined) return;

    const local = preview && !pkg.isRehearsal ? await runHere(pkg, signal) : undefined;
    await onPlan(local?.kind === "ok" ? local.output : undefined);
  };

  try {
    await runLoadedJob(context, job, options, { ...publication, onPlan, beforePayment });
  } catch (error) {
    if (!(error instanceof AlreadyPublished)) throw error;
    await showPublished(context, links, await openLink(links, source, { signal }), error.result, typed);
  }
}

function showPlan(
  { output }: Context,
  { announcement: { program } }: OpenedLink,
  pkg: Package,
  { showsData, warnings }: ResultPlan,
  result: Uint8Array | undefined,
): void {
  // A draw's preview has another seed, so its winners don't count.
  const [headline] = (result && !isDraw(program) && describeReadyResult(pkg, result)) || [];
  if (headline !== undefined) output.step(`the preview's result: ${headline}`);

  for (const warning of warnings) output.warn(warning);
  if (program.name === "draw" && !showsData && !isDataPublic(pkg))
    output.warn("The list seems to have contact details. It stays hidden, but the winners' entries are shown in full.");

  output.step(
    `Anyone with the link will see the result${showsData ? " and the data" : ", but not the data"}. ` +
      "Recording it there takes one more transaction. If this stops, run the same command again.",
  );
}

/** A paid job with the same data would have been continued, so these have other data. */
async function warnOfPaidJobs(context: Context, { link, results }: OpenedLink): Promise<void> {
  const paid = new Set<Hex>();
  for (const requested of listUnpublished(context.home, link.hash)) {
    const client = await getJobClient(context, { signs: true, continues: requested });
    const jobId = await findPaidJob(context, client, requested);
    if (jobId !== undefined && !hasJob(results, jobId)) paid.add(jobId);
  }

  for (const jobId of paid)
    context.output.warn(
      `You've already paid for job ${shortId(jobId)}, which has other data and isn't on the link yet. ` +
        "To publish that one instead of paying again, run this command with its data.",
    );
}

async function confirmRecount(
  context: Context,
  { announcement }: OpenedLink,
  command: string,
  flags: RunFlags,
): Promise<void> {
  const { ballotRecount, recount } = linkWording.warnings;
  context.output.warn(announcement.program.name === "stv" ? ballotRecount : recount);

  const refusal = `Not published. You can still publish it without paying again: ${context.next(command)}`;
  await confirm(context, "Publish this result too?", refusal, flags);
}

function hasJob(results: OpenedLink["results"], jobId: Hex): boolean {
  return results.some((result) => result.state === "found" && result.jobId === jobId);
}

/** Whether `--show` asks for the data. Undefined without it. */
function parseShow({ announcement }: OpenedLink, pkg: Package, { show }: RunFlags): boolean | undefined {
  if (show === undefined) return undefined;

  if (show === "everything" && announcement.program.name === "stv" && !isDataPublic(pkg))
    throw new FatalError(
      "LINK_RULES_DIFFER",
      "These ballots could identify voters, and the link didn't announce them as public. Leave out --show.",
    );
  return show === "everything";
}

/** The latest job of a run that has its result or may still get one. Undefined if it's unpaid, or has failed for good. */
async function findPaidJob({ signal }: Context, client: JobClient, jobId: Hex): Promise<Hex | undefined> {
  const run = await findRun(client.runStore, jobId);
  const [first, last] = [run?.attempts[0], run?.attempts.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  if (last.end?.outcome === "result") return last.jobId;

  return run?.finishedAt !== undefined || (await isUnpaid(client, first, signal)) ? undefined : last.jobId;
}

async function publish(
  { home, output, signal }: Context,
  client: JobClient & LinkClient,
  source: LinkSource,
  jobId: Hex,
  { showsData }: ResultPlan,
  confirmAdding: (current: OpenedLink) => Promise<void>,
): Promise<object> {
  const adviseRepeating = (error: unknown): never => {
    if (!signal.aborted && isQuorateError(error))
      output.warn(`Job ${shortId(jobId)} has its result. To publish it, repeat this command. You won't pay twice.`);
    throw error;
  };

  const current = await openLink(client, source, { signal }).catch(adviseRepeating);
  if (!hasJob(current.results, jobId)) await confirmAdding(current);

  output.progress("publishing the result on the link, once the job is final");
  const onRecording = (): void => output.progress("recording the result on chain");
  const opened = await publishResult(client, source, { jobId, showsData, onRecording, signal }).catch(adviseRepeating);
  for (const attempt of (await findRun(client.runStore, jobId))?.attempts ?? []) forgetUnpublished(home, attempt.jobId);

  const keptUntil = await getKeptUntil(client.relays, opened, { signal });
  output.step(`The link now shows the result. ${describeKeptUntil(keptUntil)}`);
  return { keptUntil };
}

/** The command that published it may have stopped before the servers granted their year. */
async function showPublished(
  { home, output, signal }: Context,
  links: LinkClient,
  opened: OpenedLink,
  { jobId, certificate }: Published,
  { out, overwrite, inputs }: RunFlags,
): Promise<void> {
  const bytes = certificate.result;
  if (out !== undefined) saveResult(out, bytes, { overwrite, inputs });

  forgetUnpublished(home, jobId);
  await keepLink(links, opened, signal);
  const keptUntil = await getKeptUntil(links.relays, opened, { signal });

  output.result({ jobId, bytes, cost: 0n, alreadyPublished: true, keptUntil, file: out }, [
    `The link already has its result, from job ${shortId(jobId)}. You paid nothing. See it with quorate check.`,
    describeKeptUntil(keptUntil),
  ]);
}

/** With the options that decide which data the job has, and where its result goes. */
function describeCommand(argument: string, { data, origin, mapping, out }: RunFlags): string {
  const flags = Object.entries({ data, origin, mapping, out }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, ...[value].flat().map((word) => shellWord(String(word)))],
  );
  return ["job run", shellWord(argument), ...flags].join(" ");
}
