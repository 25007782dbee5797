// Turns a connection's requests into what the preparation takes.
import { FatalError } from "@quorate/core";
import { pickOptions } from "../internal/check-arguments.ts";
import { toPackage } from "../internal/encode-files.ts";
import type { JobClient } from "../jobs/client.ts";
import type { JobCall, PackagedDraft } from "../jobs/engine/match-run.ts";
import { BATCH_PARAMETERS, RUN_PARAMETERS } from "../jobs/option-names.ts";
import { getDrawer, getDrawSettings, withLockedSeed } from "../jobs/prepare/draw.ts";
import type { BatchDraft, JobDraft } from "../jobs/prepare/types.ts";
import { findLockedVersion } from "../legacy/locked-version.ts";
import { findLockedWork } from "../legacy/released-work.ts";
import type { LoadedProgram } from "../load/types.ts";
import { requireOriginBlocks } from "../origins/recipe.ts";
import { requireToken, toBaseUnits } from "./amounts.ts";
import { checkTaskTables } from "./batch.ts";
import type { ConnectionContext } from "./context.ts";
import type { LoadedWork, WithFrontEnd } from "./front-end.ts";
import type { BatchRequest, JobRequest, WithTables, WithWarnings } from "./job-request.ts";
import { describeTables, loadWork } from "./load-work.ts";
import { TERM_NAMES } from "./request-schema.ts";
import { requireTrust } from "./trust.ts";
import { createWarningHooks } from "./warning-hooks.ts";

/** One call of a connection. */
export type Call = {
  readonly context: ConnectionContext;
  readonly client: JobClient;
  readonly signal: AbortSignal | undefined;
  readonly warn: (message: string) => void;
};

export type Job = WithFrontEnd<JobRequest>;

/** A paid run's call, loaded again. */
export type Reloaded = { readonly draft: PackagedDraft } & WithWarnings & WithTables;

/** What a request is for. An `estimate` needs no price or seed, and a `period` can't be a dry run. */
type Purpose = "run" | "estimate" | "period";

const LOCKED_EARLIER =
  "An earlier release locked this draw, so it's finished with the list as that release read it, " +
  "including any unused columns.";

/** @throws FatalError `USAGE_AMOUNT`, `TRUST_MISSING`, `USAGE_DRAW`; what `fetchOrigins` and `loadProgram` throw. */
export async function toJobDraft(
  call: Call,
  request: Job,
  purpose: Purpose,
): Promise<{ readonly draft: JobDraft; readonly isRehearsal: boolean } & WithTables> {
  const { context, client } = call;
  const job = toJobCall(context, request, purpose);
  const { draw } = job;

  const current = await loadWork(client, request, { ...call, rehearse: purpose !== "period" });
  if (purpose !== "estimate") requireDrawOption(request, current.pkg);

  const released = draw && (await findLockedWork(call, request, current, { ...draw, drawer: getDrawer(client, draw) }));
  if (released !== undefined) call.warn(LOCKED_EARLIER);

  const work = { ...current, ...released };
  const { pkg } = work;

  const locked = draw && (await findLockedVersion(getDrawer(client, draw), request.program, pkg, draw));
  if (locked !== undefined) return toJobDraft(call, { ...request, program: locked }, purpose);

  const draft = { ...withWork(job, work), hooks: request.frontEnd ?? createWarningHooks(call.warn, work.pkg.tables) };
  return { draft, tables: describeTables(pkg), isRehearsal: pkg.isRehearsal === true };
}

/** The part of a draft that needs nothing to be loaded. */
export function toJobCall(context: ConnectionContext, request: Job, purpose: Purpose): JobCall {
  const { frontEnd, label } = request;
  const terms = parseTerms(context, request, purpose);

  const draws = purpose !== "estimate" && request.draw !== undefined;
  if (draws) requireOriginBlocks(request.origins ?? [], "A draw");
  const draw = draws ? { ...request.draw, ...getDrawSettings(context.market.network), label } : undefined;

  return { ...pickOptions(request, RUN_PARAMETERS), ...terms, label: label ?? frontEnd?.defaultLabel, draw };
}

export function withWork(job: JobCall, { pkg, localRun = job.localRun, ...work }: LoadedWork): JobDraft {
  return { ...job, ...work, package: { manifest: pkg.manifest, files: pkg.files }, localRun };
}

/** Makes a draft comparable with a saved run, and sends nothing. Undefined for a draw that wasn't locked. */
export async function toPackagedDraft({ client, signal }: Call, given: JobDraft): Promise<PackagedDraft | undefined> {
  const draft = await withLockedSeed(client, given, signal);
  return draft && { ...draft, package: toPackage(draft.package) };
}

/** @throws FatalError `INVALID_OPTIONS`, `USAGE_AMOUNT`, `TRUST_MISSING`; what `loadProgram` throws. */
export async function toBatchDraft(
  call: Call,
  request: WithFrontEnd<BatchRequest>,
): Promise<{ readonly draft: BatchDraft } & WithTables> {
  const { context, client, warn } = call;
  const { frontEnd, localRun = true } = request;
  const terms = parseTerms(context, request, "run");
  requireOriginBlocks(request.origins ?? [], "A batch");

  const { pkg, autoLimits, fallback } = await loadWork(client, request, { ...call, rehearse: false });
  const tasks = request.tasks.map(({ args = [], ...task }) => ({ ...task, args }));
  if (frontEnd === undefined) checkTaskTables({ ...pkg, tasks }, request.table, warn);

  const draft: BatchDraft = {
    ...pickOptions(request, BATCH_PARAMETERS),
    ...frontEnd?.batch,
    ...terms,
    package: { manifest: pkg.manifest, files: pkg.files },
    tasks,
    autoLimits,
    fallback,
    localRun,
    hooks: frontEnd ?? createWarningHooks(warn),
  };
  return { draft, tables: describeTables(pkg) };
}

function parseTerms(
  context: ConnectionContext,
  request: Job,
  purpose: Purpose,
): Pick<JobDraft, "options" | "checkTrust"> & { readonly maxTotal: bigint | undefined } {
  const checkTrust = (): void => requireTrust(context.market.trustPolicy);
  if (purpose === "estimate") checkTrust();

  const token = requireToken(context.token);
  const parse = (name: "maxPrice" | "bond" | "settlementFee" | "carrierFee" | "maxTotal"): bigint | undefined =>
    request[name] === undefined ? undefined : toBaseUnits(request[name], name, token);

  const carrierFee = parse("carrierFee");
  const settlementFee = parse("settlementFee") ?? carrierFee;
  if (carrierFee !== undefined && carrierFee !== settlementFee)
    throw new FatalError("INVALID_OPTIONS", "carrierFee is the old name of settlementFee. Pass only settlementFee.");

  const needsPrice = purpose !== "estimate" && request.frontEnd === undefined;
  const priceCeiling = needsPrice ? toBaseUnits(request.maxPrice, "maxPrice", token) : parse("maxPrice");

  const unchanged = Object.entries(request).filter(([name]) => TERM_NAMES.includes(name));
  const amounts = Object.entries({ priceCeiling, bond: parse("bond"), carrierFee: settlementFee });
  const options = Object.fromEntries([...unchanged, ...amounts].filter(([, value]) => value !== undefined));
  return { options: { ...options, token: token.address }, maxTotal: parse("maxTotal"), checkTrust };
}

function requireDrawOption({ program, draw }: Job, { isRehearsal }: LoadedProgram): void {
  if ((isRehearsal === true) === (draw !== undefined)) return;
  throw new FatalError(
    "USAGE_DRAW",
    isRehearsal
      ? `${program} needs a seed that nobody can know yet. ` +
          'Add draw: { name: "…" }, with the name that participants were told. ' +
          "That locks the list on chain, for good. Nothing was locked or paid."
      : "draw is for a draw without a seed. Leave out either it, or the settings seed and from.",
  );
}
