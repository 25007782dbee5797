import { basename } from "node:path";
import { FatalError, type Package } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import { checkSeed, getFunds, identifyProgram } from "@quorate/sdk";
import { certificateWording } from "@quorate/sdk/certificate-wording";
import { isSameLimits, MAX_LABEL, requireOriginBlocks } from "@quorate/sdk/internal";
import {
  type AutoLimits,
  getDefaultWindows,
  getMaxJobCost,
  JOB_LIMITS,
  type JobOptions,
  type RunSnapshot,
} from "@quorate/sdk/jobs";
import { chooseToken, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { createAsk, reportTables } from "../../input/table-prompts.ts";
import { parseAddress, parseDuration, parseInteger, parsePercent } from "../../input/units.ts";
import { oneLine } from "../../output/output.ts";
import { type LoadedPackage, loadPackage, type ProgramOptions, withDrawnSeed } from "../../package/load-package.ts";
import { getPackageWarnings, getUnsetValueWarnings } from "../../package/package-options.ts";
import { checkStartup, getShortResult, getStartupWarning, requireResult } from "../../package/preview.ts";
import { type OutOptions, requireDestination } from "../result/save-result.ts";
import { suggestPrice } from "./default-price.ts";
import {
  checkDrawOptions,
  commitAndAwaitSeed,
  type DrawOptions,
  findLockedVersion,
  typedSeedWarnings,
} from "./draw-seed.ts";
import { fetchRunData, readRecipes } from "./origins.ts";
import { checkTerms, coverSettlement } from "./terms.ts";

export type RequestOptions = ProgramOptions &
  OutOptions &
  DrawOptions & {
    readonly price?: string;
    readonly token?: string;
    readonly bond?: string;
    readonly carrierFee?: string;
    readonly seats: string;
    readonly quorum?: string;
    readonly spares: string;
    readonly shadows: string;
    readonly callout: string;
    readonly standby: string;
    readonly commitWindow?: string;
    readonly revealWindow: string;
    readonly offerWindow: string;
    readonly acceptProbation?: boolean;
    readonly setVotes?: boolean;
    readonly callback?: string;
    readonly callbackGas?: string;
    readonly via?: string;
    readonly label?: string;
    readonly public?: boolean;
    /** Whether to run the program locally first. Only `job run` does. */
    readonly preview?: boolean;
  };

/** A validated job that is ready to publish. */
export type Draft = {
  readonly pkg: Package;
  readonly autoLimits: AutoLimits;
  readonly jobOptions: JobOptions;
  readonly token: Token;
  readonly label: string;
  /** The result of exactly this package, if it ran locally. */
  readonly localRun: RunResult | undefined;
  readonly snapshot?: RunSnapshot | undefined;
};

/** Gets the most that opening a job can cost, and may throw. */
type CostCheck = (bound: bigint, token: Token) => void | Promise<void>;

type Command = { readonly program: string; readonly options: RequestOptions; readonly check: CostCheck };

type Price = Pick<Draft, "token" | "jobOptions">;

/** A package with its final limits, its price, and its result if it ran locally. */
type PreparedJob = Price & { readonly sized: Package; readonly result: RunResult | undefined };

/**
 * Loads and validates a job.
 *
 * @param program - A path, or the name of a ready program.
 * @param confirmLock - Called before a draw is committed on chain, which can't be undone. It may throw.
 */
export async function draftJob(
  context: Context,
  program: string,
  options: RequestOptions,
  check: CostCheck = () => {},
  confirmLock: () => Promise<void> = async () => {},
): Promise<Draft> {
  const { output } = context;
  parseVia(options);
  if (options.label !== undefined && options.label.length > MAX_LABEL) {
    throw new FatalError("USAGE_LABEL", `--label has ${options.label.length} characters. Write at most ${MAX_LABEL}.`);
  }
  // Warn before anything runs locally.
  parseCallback(options);
  const { origins, snapshot } = (await fetchRunData(context, options)) ?? {};
  const pkg = await loadPackage(program, { ...options, origins }, context.home, true, createAsk(context, options));
  if (pkg.isRehearsal) requireOriginBlocks(readRecipes(options) ?? [], "A draw");
  reportTables(output, pkg.tables);
  checkDrawOptions(pkg, options);
  for (const text of [...getPackageWarnings(pkg), ...getUnsetValueWarnings(pkg), ...typedSeedWarnings(pkg)])
    output.warn(text);
  const identified = identifyProgram(pkg);
  if (identified.kind === "unidentified")
    output.warn(
      `A certificate of this job won't name its program. ${certificateWording.alterations[identified.reason]}`,
    );

  // Correcting a list after it's committed would amount to a second draw.
  const runsHere = options.preview === true || pkg.isRehearsal === true;
  const prepare = runsHere ? priceAndPreview : priceWithoutPreview;
  const { sized, result, token, jobOptions } = await prepare(context, pkg, { program, options, check });

  const locked = pkg.isRehearsal ? await findLockedVersion(context, program, pkg, options) : undefined;
  if (locked !== undefined) {
    output.step(`this list was locked for ${locked}, so that version draws`);
    return await draftJob(context, locked, options, check, confirmLock);
  }
  if (pkg.isRehearsal) await confirmLock();
  const { manifest, files } = pkg.isRehearsal
    ? withDrawnSeed(sized, await commitAndAwaitSeed(context, pkg, options))
    : sized;
  await checkSeed(await context.reader(), { manifest, files }, context.address());

  const localRun = pkg.isRehearsal ? undefined : result;
  const label = getLabel(program, options);
  return { pkg: { manifest, files }, autoLimits: pkg.autoLimits, jobOptions, token, label, localRun, snapshot };
}

/** Checks the terms, runs the program, and prices the job again if that raised its limits. */
async function priceAndPreview(context: Context, pkg: LoadedPackage, command: Command): Promise<PreparedJob> {
  const { output, signal } = context;
  const price = await priceJob(context, pkg, command).catch(async (error: unknown) => {
    // A program that can't start is the first thing to fix.
    if (!signal.aborted) await checkStartup(pkg, signal);
    throw error;
  });

  output.progress(`running ${command.program} here first`);
  const { pkg: sized, result } = await requireResult(pkg, context);
  requireDestination(command.options, result.output);
  if (isSameLimits(sized.manifest.limits, pkg.manifest.limits)) return { ...price, sized, result };

  if (identifyProgram(pkg).kind !== "ready") output.step("a rules hash only matches this job if it has these limits");
  return { ...(await priceJob(context, sized, command)), sized, result };
}

async function priceWithoutPreview(context: Context, pkg: LoadedPackage, command: Command): Promise<PreparedJob> {
  const seen = await checkStartup(pkg, context.signal);
  const failure = getStartupWarning(pkg, seen);
  if (failure !== undefined) context.output.warn(failure);

  const price = await priceJob(context, pkg, command);
  // `job request` has no preview, but still compares the result of a short program.
  const result = command.options.preview === undefined ? await getShortResult(pkg, seen, context.signal) : undefined;
  return { ...price, sized: pkg, result };
}

/** Chooses a job's options, and checks that the user allows its cost and that providers would take it. */
async function priceJob(context: Context, pkg: Package, { options, check }: Command): Promise<Price> {
  const { output } = context;
  const token = await chooseToken(context, options.token);
  const jobOptions = await getJobOptions(context, pkg, options, token);
  await check(getMaxJobCost(jobOptions), token);

  const { wallTimeMs } = pkg.manifest.limits;
  const { commitWindow = 0 } = jobOptions;
  if (wallTimeMs > commitWindow * 500)
    output.warn(
      "Providers won't take a program that may run for more than half of the commit window. Yours may run for " +
        `${wallTimeMs / 1_000} s. Choose a shorter --wall-time, or a --commit-window of ` +
        `${wallTimeMs / 500} s or more.`,
    );

  // `job request` has no preview option, because its job is opened later.
  for (const { provider, price } of await checkTerms(context, pkg, jobOptions, token, options.preview !== undefined))
    if (price !== undefined && options.preview === undefined)
      output.step(`${oneLine(provider.profile.body.name)} would ask ${token.format(price)}`);
  return { token, jobOptions };
}

/** A job's label: `--label`, or else the program's name. */
export function getLabel(program: string, { label }: Pick<RequestOptions, "label">): string {
  return label ?? basename(program).slice(0, MAX_LABEL);
}

/** Where the request is published. */
export function parseVia({ via }: Pick<RequestOptions, "via">): "relays" | "chain" | "both" | undefined {
  if (via === undefined || via === "relays" || via === "chain" || via === "both") return via;
  throw new FatalError("USAGE_VIA", `--via ${via} isn't valid. Use relays, chain or both.`);
}

/** A job's options, at `--price`, or a saved price, or else at what the providers ask. */
export async function getJobOptions(
  context: Context,
  pkg: Package,
  options: RequestOptions,
  token: Token,
  savedPrice?: bigint,
): Promise<JobOptions> {
  const given = options.price === undefined ? savedPrice : token.parse(options.price, "--price");
  const unpriced = parseJobOptions(options, token, pkg.manifest.limits.wallTimeMs);
  const priced = { ...unpriced, priceCeiling: given ?? (await suggestPrice(context, pkg, unpriced, token)) };

  // A batch that continues keeps its fee.
  return savedPrice === undefined ? await coverSettlement(context, priced) : priced;
}

/**
 * Parses the flags other than `--price` into the SDK's job options.
 *
 * @param wallTimeMs - The program's time limit, which determines the default commit window.
 */
export function parseJobOptions(
  options: RequestOptions,
  token: Token,
  wallTimeMs = 0,
): Omit<JobOptions, "priceCeiling"> {
  const count = (name: "seats" | "quorum" | "spares" | "shadows", text: string): number =>
    parseInteger(text, `--${name}`, JOB_LIMITS[name].min, JOB_LIMITS[name].max);
  return {
    token: token.address,
    ...(options.bond === undefined ? {} : { bond: token.parse(options.bond, "--bond") }),
    ...(options.carrierFee === undefined ? {} : { carrierFee: token.parse(options.carrierFee, "--settlement-fee") }),
    seats: count("seats", options.seats),
    ...(options.quorum === undefined ? {} : { quorum: count("quorum", options.quorum) }),
    spares: count("spares", options.spares),
    shadows: count("shadows", options.shadows),
    calloutBps: parsePercent(options.callout, "--no-result-fee", JOB_LIMITS.calloutBps.max / 100),
    standbyBps: parsePercent(options.standby, "--standby", JOB_LIMITS.standbyBps.max / 100),
    commitWindow: parseCommitWindow(options, wallTimeMs),
    revealWindow: parseDuration(options.revealWindow, "--reveal-window"),
    offerWindow: parseDuration(options.offerWindow, "--offer-window"),
    acceptProbation: options.acceptProbation === true,
    ...(options.setVotes === undefined ? {} : { setVotes: options.setVotes }),
    ...parseCallback(options),
  };
}

/** The commit window in seconds: `--commit-window`, or else the SDK's default for this time limit. */
export function parseCommitWindow({ commitWindow }: Pick<RequestOptions, "commitWindow">, wallTimeMs = 0): number {
  if (commitWindow === undefined) return getDefaultWindows(wallTimeMs).commitWindow;
  return parseDuration(commitWindow, "--commit-window");
}

/** What the user can pay with: the balance in the market and the wallet. */
export async function readFunds(context: Context, token: Token): Promise<bigint> {
  const { free, wallet } = await getFunds(await context.reader(), {
    token: token.address,
    account: context.address(),
  });
  return free + wallet;
}

function parseCallback({ callback, callbackGas }: RequestOptions): Pick<JobOptions, "callback" | "callbackGas"> {
  if (callback === undefined) {
    if (callbackGas === undefined) return {};
    throw new FatalError(
      "USAGE_CALLBACK",
      "--callback-gas is given without a contract to call. Name it with --callback, or leave both out.",
    );
  }
  return {
    callback: parseAddress(callback, "--callback"),
    ...(callbackGas === undefined
      ? {}
      : {
          callbackGas: parseInteger(
            callbackGas,
            "--callback-gas",
            JOB_LIMITS.callbackGas.min,
            JOB_LIMITS.callbackGas.max,
          ),
        }),
  };
}
