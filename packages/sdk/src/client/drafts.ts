// Turns a connection's requests into what the preparation takes.
import { basename } from "node:path";
import { FatalError } from "@quorate/core";
import { requireOriginBlocks } from "../chain/origins/recipe.ts";
import { toPackage } from "../common/encode-files.ts";
import { pickOptions } from "../common/pick-options.ts";
import { MAX_LABEL } from "../common/schemas.ts";
import type { JobClient } from "../jobs/client.ts";
import { findLockedList, findLockedVersion } from "../jobs/draws/find-locked.ts";
import type { BegunCall } from "../jobs/engine/state.ts";
import { BATCH_PARAMETERS, RUN_PARAMETERS } from "../jobs/option-names.ts";
import { getDrawer, getDrawSettings } from "../jobs/prepare/draw.ts";
import type { BatchDraft, JobCall, JobDraft } from "../jobs/prepare/types.ts";
import { getIdentities } from "../jobs/to-draft.ts";
import type { LoadContext, LoadedProgram } from "../load/types.ts";
import { requireToken, toBaseUnits } from "./amounts.ts";
import { checkTaskTables } from "./batch.ts";
import type { ConnectionContext } from "./context.ts";
import type { WithFrontEnd } from "./front-end.ts";
import type { BatchRequest, JobRequest, WithTables } from "./job-request.ts";
import { describeTables, loadWork } from "./load-work.ts";
import { TERM_NAMES } from "./request-schema.ts";
import { requireTrust } from "./trust.ts";
import { createWarningHooks } from "./warning-hooks.ts";

/** One call of a connection. */
export type Call = BegunCall & {
  readonly context: ConnectionContext;
  readonly client: JobClient;
  readonly signal: AbortSignal | undefined;
  readonly warn: (message: string) => void;
  /** The link that the call runs. */
  readonly link?: LoadContext["link"];
};

export type Job = WithFrontEnd<JobRequest>;

/** What a request is for. An `estimate` needs no limit or seed. A `period` has a budget, and can't be a dry run. */
type Purpose = "run" | "estimate" | "period";

/** @throws FatalError `USAGE_AMOUNT`, `TRUST_MISSING`, `USAGE_DRAW`; what `fetchOrigins` and `loadProgram` throw. */
export async function toJobDraft(
  call: Call,
  request: Job,
  purpose: Purpose,
): Promise<{ readonly draft: JobDraft; readonly isRehearsal: boolean } & WithTables> {
  const { context, client } = call;
  const job = toJobCall(context, request, purpose);
  const { draw } = job;

  const {
    pkg: current,
    localRun = job.localRun,
    ...work
  } = await loadWork(client, request, { ...call, rehearse: purpose !== "period" });
  if (purpose !== "estimate") requireDrawOption(request, current);

  const others = draw && (await getIdentities(current)?.loadOtherLists?.());
  const other = draw && others && (await findLockedList(getDrawer(client, draw), current, others, draw));
  const pkg: LoadedProgram = { ...current, ...other };
  if (other !== undefined) call.warn(describeLockedList(pkg, current));

  const locked = draw && (await findLockedVersion(getDrawer(client, draw), request.program, pkg, draw));
  if (locked !== undefined) return toJobDraft(call, { ...request, program: locked }, purpose);

  const hooks = request.frontEnd ?? createWarningHooks(call.warn, pkg.tables);
  const draft = { ...job, ...work, package: toPackage(pkg), localRun, hooks };
  return { draft, tables: describeTables(pkg), isRehearsal: pkg.isRehearsal === true };
}

/** The part of a draft that needs nothing to be loaded. */
export function toJobCall(context: ConnectionContext, request: Job, purpose: Purpose): JobCall {
  const { frontEnd, label } = request;
  const terms = parseTerms(context, request, purpose);

  const draws = purpose !== "estimate" && request.draw !== undefined;
  if (draws) requireOriginBlocks(request.origins ?? [], "A draw");
  const draw = draws ? { ...request.draw, ...getDrawSettings(context.market.network), label } : undefined;

  const otherLabels = label === undefined ? [undefined, getDefaultLabel(request.program)] : undefined;
  return {
    ...pickOptions(request, RUN_PARAMETERS),
    ...terms,
    label: label ?? frontEnd?.defaultLabel,
    otherLabels,
    draw,
  };
}

/** What the command line calls a job without a label. */
export function getDefaultLabel(program: string): string {
  return basename(program).slice(0, MAX_LABEL);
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

  const { pkg, autoLimits } = await loadWork(client, request, { ...call, rehearse: false });
  const tasks = request.tasks.map(({ args = [], ...task }) => ({ ...task, args }));
  if (frontEnd === undefined) checkTaskTables({ ...pkg, tasks }, request.table, warn);

  const draft: BatchDraft = {
    ...pickOptions(request, BATCH_PARAMETERS),
    ...frontEnd?.batch,
    ...terms,
    package: { manifest: pkg.manifest, files: pkg.files },
    tasks,
    autoLimits,
    localRun,
    warn,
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
  const parse = (name: "maxPrice" | "bond" | "settlementFee" | "maxTotal"): bigint | undefined =>
    request[name] === undefined ? undefined : toBaseUnits(request[name], name, token);

  const priceCeiling = parse("maxPrice");
  if (purpose === "run") requireLimit(context, request);

  const unchanged = Object.entries(request).filter(([name]) => TERM_NAMES.includes(name));
  const amounts = Object.entries({ priceCeiling, bond: parse("bond"), carrierFee: parse("settlementFee") });
  const options = Object.fromEntries([...unchanged, ...amounts].filter(([, value]) => value !== undefined));
  return { options: { ...options, token: token.address }, maxTotal: parse("maxTotal"), checkTrust };
}

/** Without any limit, providers would set the bill. A front end shows or caps the total itself. */
function requireLimit({ jobs }: ConnectionContext, { maxPrice, maxTotal, frontEnd }: Job): void {
  if ([maxPrice, maxTotal, jobs.dailyJobBudget, frontEnd].some((limit) => limit !== undefined)) return;
  throw new FatalError(
    "USAGE_AMOUNT",
    'Say how much this may cost: maxTotal for everything, such as "5", or maxPrice for each provider. Nothing was paid.',
  );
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

/** Says what a stored lock makes the job send and count, where today's reading of its table wouldn't. */
function describeLockedList(locked: LoadedProgram, current: LoadedProgram): string {
  const sentences = describeTables(locked).flatMap(({ file, description, isCopy, unused, rows }) => [
    `This draw was locked when an earlier release read ${file} differently, so it's finished with that list: ${description}.`,
    !isCopy &&
      unused.length > 0 &&
      `Providers, and any certificate that shows the data, get the whole file, with ${unused.map((name) => JSON.stringify(name)).join(", ")}.`,
    rows < (current.tables?.[0]?.rows ?? 0) &&
      "It lacks rows that count today, so a check with the original table won't be green, and may refuse it.",
  ]);
  return [...sentences.filter(Boolean), "To use today's list, announce a new draw under another name."].join(" ");
}
