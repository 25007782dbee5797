import { isLocalChain } from "@quorate/chain";
import { FatalError, isQuorateError } from "@quorate/core";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { Network } from "../../chain/clients/network.ts";
import { readCommitment } from "../../chain/draws/registry.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { toPackage } from "../../common/encode-files.ts";
import { getSeedSettings, withDrawnSeed } from "../../programs/seed-placeholders.ts";
import { toFixedDraw } from "../../programs/to-fixed-draw.ts";
import type { JobClient } from "../client.ts";
import { type DrawSeedParameters, type DrawSeedReturnType, drawSeed, getDrawId } from "../draws/draw-seed.ts";
import { findNotedProgram } from "../draws/fix-draw.ts";
import { requireFunds } from "../engine/checks.ts";
import { findJobOfId, idReused } from "../engine/claim.ts";
import { getMaxJobCost } from "../pricing/budget.ts";
import { reserveDailyBudget } from "../pricing/daily-budget.ts";
import { resolveRunTerms } from "../pricing/prices.ts";
import type { RunOptions } from "../types.ts";
import { prepareRun } from "./prepare-run.ts";
import { sizeJob } from "./size-job.ts";
import type { DrawDraft, JobDraft, RunPlan } from "./types.ts";

type Draw = JobDraft & { readonly draw: DrawDraft };
type DrawCall = Pick<RunOptions, "signal" | "onEvent" | "diagnose"> & { readonly opensNow: boolean };

/** What a network means for its draws. A local market's relays serve a test beacon. */
export function getDrawSettings(
  network: Pick<Network, "chainId" | "agreement" | "beaconRelays" | "relays" | "confirmations">,
): Pick<DrawDraft, "beaconRelays" | "confirmations"> & { readonly agreement: number } {
  const isLocal = isLocalChain(network.chainId);
  const { agreement = isLocal ? 1 : 2, beaconRelays = isLocal ? network.relays : undefined, confirmations } = network;
  return { agreement, beaconRelays, confirmations };
}

/** Gives a draw its seed, and returns any other job as it is. */
export async function withSeed(client: JobClient, { draw, ...job }: JobDraft, call: DrawCall): Promise<JobDraft> {
  if (draw === undefined) return job;

  // Correcting a list after it's locked would amount to a second draw, so a draw always runs here.
  const checked = { ...job, localRun: true };
  const { seed, source, plan } = await lockDraw(client, { ...checked, draw }, call);

  const pkg = withDrawnSeed(toPackage(job.package), { number: seed, source });
  job.hooks?.onSeed?.(source, pkg);
  if (plan === undefined) return { ...checked, package: pkg };

  // Prices and gas may have risen during the wait, but what was confirmed holds.
  const { confirmPlan: _confirmed, ...hooks } = job.hooks ?? {};
  const { maxTotal } = resolveRunTerms({ ...job, options: plan.options });
  const options = { ...job.options, priceCeiling: plan.options.priceCeiling };
  return { ...checked, package: pkg, options, maxTotal, hooks };
}

/** Like {@link withSeed}, but it never locks a list. Undefined for a draw that wasn't locked as it is. */
export async function withLockedSeed(
  client: JobClient,
  job: JobDraft,
  signal: AbortSignal | undefined,
): Promise<JobDraft | undefined> {
  if (job.draw === undefined) return job;

  const { drawer, parameters } = describeDraw(client, { ...job, draw: job.draw }, { signal });
  if (!(await isLocked(drawer, parameters))) return undefined;

  return withSeed(client, job, { signal, opensNow: false }).catch((error: unknown) => {
    if (!isQuorateError(error, "DRAW_FIXED")) throw error;
    return undefined;
  });
}

/**
 * Locks a draw's list once its job has passed the preparation, and waits for the seed. A list that is locked already
 * just gets its seed.
 *
 * @throws FatalError `RUN_ID_REUSED`, `RUN_DECLINED`; what `prepareRun` and `drawSeed` throw.
 */
export async function lockDraw(
  client: JobClient,
  job: Draw,
  call: DrawCall,
): Promise<DrawSeedReturnType & { readonly plan: RunPlan | undefined }> {
  const { drawer, parameters } = describeDraw(client, job, call);

  // A draw's run is saved after its lock. So one that was there before the lock is missing belongs to other work.
  const other = job.id === undefined ? undefined : await findJobOfId(client, job.id);
  const isNew = !(await isLocked(drawer, parameters));
  if (isNew && other !== undefined) throw idReused(other);

  const plan = isNew ? await prepareDraw(client, job, call) : undefined;
  if (isNew) await job.reservation?.requireActive();
  return { ...(await drawExclusively(client, drawer, parameters)), plan };
}

/** The client that reads and locks a draw. */
export function getDrawer({ client }: JobClient, { agreement }: DrawDraft): MarketClient {
  return { ...client, ...(agreement !== undefined && { agreement }) };
}

function describeDraw(
  client: JobClient,
  job: Draw,
  { signal }: Pick<DrawCall, "signal">,
): { readonly drawer: MarketClient; readonly parameters: DrawSeedParameters } {
  const { agreement: _agreement, confirm: _confirm, ...options } = job.draw;
  const drawer = getDrawer(client, job.draw);
  const pkg = toPackage(job.package);
  return { drawer, parameters: { ...options, draw: toFixedDraw(pkg, getSeedSettings(pkg)), signal } };
}

async function isLocked(client: MarketClient, parameters: DrawSeedParameters): Promise<boolean> {
  const id = getDrawId(parameters);
  const noted = await findNotedProgram(client, { list: parameters.draw.list, name: parameters.label });
  const found = noted ?? (await readCommitment(client.public, requireAccount(client).address, id, client.agreement));
  return found !== undefined;
}

async function prepareDraw(client: JobClient, job: Draw, { opensNow, ...call }: DrawCall): Promise<RunPlan> {
  const pkg = toPackage(job.package);
  const plan = await prepareRun(client, job, { pkg, size: () => sizeJob(client, pkg, job, call), opensNow, call });

  const { options, maxTotal } = resolveRunTerms({ ...job, options: plan.options });
  const payer = { client, state: { parts: [] }, options, call };
  if (opensNow) await requireFunds(payer, options, undefined);
  if (opensNow) await reserveDailyBudget(client, { escrow: getMaxJobCost(options) }, call);

  if ((await job.draw.confirm?.({ maxTotal })) !== false) return plan;
  throw new FatalError("RUN_DECLINED", "The list wasn't locked, and you haven't paid.");
}

/** Holds the client's sending lock until the list is locked. Others may send during the wait for the seed. */
async function drawExclusively(
  { sending = (send) => send() }: JobClient,
  drawer: MarketClient,
  parameters: DrawSeedParameters,
): Promise<DrawSeedReturnType> {
  let onLocked: () => void;
  const locked = new Promise<void>((resolve) => {
    onLocked = resolve;
  });
  const onProgress: DrawSeedParameters["onProgress"] = (progress) => {
    parameters.onProgress?.(progress);
    if (progress.step !== "deployed") onLocked();
  };

  const { drawing } = await sending(async () => {
    const drawing = drawSeed(drawer, { ...parameters, onProgress });
    await Promise.race([drawing, locked]);
    return { drawing };
  });
  return await drawing;
}
