// The steps of running a link. `run-link-job.ts` takes them in one call, and the web app on a page each.
import { FatalError } from "@quorate/core";
import { takesCandidates } from "@quorate/programs/internal";
import type { Hex } from "viem";
import { isPlainReading, type RecordedTable, readTableRecord } from "../programs/tables/record.ts";
import { isDraw, type LinkAnnouncement } from "../verify/parse/announcement.ts";
import type { LinkSource } from "../verify/parse/link-blocks.ts";
import { type LinkClient, type OpenedLink, openLink } from "../verify/read/read-link.ts";
import { requireServed } from "./announce.ts";
import { organizerWording } from "./organizer-wording.ts";
import { isDataPublic, type PlannedJob, planResult, type ResultPlan } from "./plan-result.ts";
import { type PublishClient, type PublishResultParameters, publishResult } from "./publish-result.ts";

/** Parameters of {@link publishLinkJob}. */
export type PublishLinkJobParameters = PublishResultParameters & {
  /** How many results the link had when the organizer saw its warnings. */
  readonly knownResults: number;
  /** Asked if it has more by now. Default: refuse. */
  readonly confirmRecount?: ((warning: string) => Promise<boolean>) | undefined;
  /** Called once it's certain that the result will be added. */
  readonly onPublishing?: (() => void) | undefined;
};

/** `planResult`, with what else an organizer has to know, and how to avoid a warning. */
export async function planLinkJob(opened: OpenedLink, job: PlannedJob): Promise<ResultPlan> {
  const { program, mapping } = opened.announcement;
  const plan = await planResult(opened, job);
  if (plan.published !== undefined) return plan;

  const isMapped = readTableRecord(job.pkg)?.tables.some(needsMapping);
  // A locked list can't be exchanged any more.
  const isAvoidable = isMapped && mapping === undefined && plan.showsData && opened.lockedAt === undefined;
  const headings = program.columns.flatMap(({ name, isOptional }) => (isOptional ? [] : name));
  const hasContactDetails = program.name === "draw" && !plan.showsData && !isDataPublic(job.pkg);

  const advice = [
    isAvoidable ? organizerWording.unannouncedTable(takesCandidates(program) ? "1, 2, 3 …" : headings.join(", ")) : [],
    hasContactDetails ? organizerWording.contactDetails : [],
  ].flat();
  return { ...plan, warnings: [...plan.warnings, ...advice] };
}

/** Whether a table has choices other than those that any link lets a job add. */
function needsMapping({ choices, newColumns }: RecordedTable): boolean {
  const { encoding, spellings, exemptIds, ignore = [], ...others } = choices;
  return !isPlainReading({ ...others, ignore: newColumns === undefined ? ignore : [] });
}

/**
 * The last step before a list is locked or a job is paid for. It reads the link again, and renews its announcement.
 *
 * @throws What `openLink`, `planResult` and `requireServed` throw.
 */
export async function replanLinkJob(
  client: LinkClient,
  source: LinkSource,
  { signal, ...job }: PlannedJob & { readonly signal?: AbortSignal | undefined },
): Promise<{ readonly opened: OpenedLink; readonly plan: ResultPlan }> {
  const opened = await openLink(client, source, { signal });
  const plan = await planLinkJob(opened, job);
  if (plan.published === undefined) await requireServed(client.relays, opened, { signal });
  return { opened, plan };
}

/**
 * How a link's list is locked. Undefined if its program needs no seed. Left open, the source could fall back to a block,
 * and use up the name with a result that the link refuses.
 */
export function getLinkDraw({
  program,
  name,
}: LinkAnnouncement): { readonly name: string; readonly seedFrom: "beacon" } | undefined {
  return isDraw(program) ? { name, seedFrom: "beacon" } : undefined;
}

/**
 * `publishResult`, unless the result would appear beside one that its organizer wasn't told about.
 *
 * @throws FatalError `RUN_DECLINED`; what `publishResult` throws.
 */
export async function publishLinkJob(
  client: PublishClient,
  source: LinkSource,
  { knownResults, confirmRecount, onPublishing, ...parameters }: PublishLinkJobParameters,
): Promise<OpenedLink> {
  const { jobId, signal } = parameters;
  const opened = await openLink(client, source, { signal });

  const isSurprise = findResult(opened, jobId) === undefined && opened.results.length > knownResults;
  if (isSurprise && !(await confirmRecount?.(getRecountWarning(opened.announcement)))) {
    const message =
      "The link has another result, so this one wasn't published. You can publish it without paying again.";
    throw new FatalError("RUN_DECLINED", message, { details: { jobId } });
  }

  onPublishing?.();
  return await publishResult(client, source, parameters);
}

/** What it means to add a result to a link that has one. */
export function getRecountWarning({ program }: LinkAnnouncement): string {
  return program.name === "stv" ? organizerWording.ballotRecount : organizerWording.recount;
}

/** A job's result on a link. */
export function findResult({ results }: OpenedLink, jobId: Hex | undefined): ResultPlan["published"] {
  return results.filter((result) => result.state === "found").find((result) => result.jobId === jobId);
}
