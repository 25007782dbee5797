import {
  FailureCause,
  FatalError,
  fuelFor,
  isQuorateError,
  type Package,
  ReportCode,
  type RunLimits,
} from "@quorate/core/internal";
import { describeVersions } from "@quorate/runtimes/internal";
import { dependsOnFuelLimit, type RunResult } from "@quorate/sandbox/internal";
import { runIsolated } from "@quorate/sandbox/node";
import {
  checkPreview,
  type FitPackage,
  type FittedRun,
  findExceededLimit,
  fitLimits,
  isSameLimits,
  requireOutput,
} from "@quorate/sdk/internal";
import type { AutoLimits } from "@quorate/sdk/internal/jobs";
import { previewOwn as preview, previewIsolated, withFileLines } from "@quorate/sdk/internal/node";
import { hitLimit, measureLimits } from "@quorate/sdk/internal/steps";
import type { LoadedProgram } from "@quorate/sdk/node";
import { toDurationFlag, toSizeFlag } from "../input/units.ts";
import type { Output } from "../output/output.ts";
import { providePinnedNode } from "../parts.ts";
import { explainVersions, withAdvice } from "./failure-advice.ts";
import { adviseOnLimits, adviseOnTopStep, describeFuel, describeRaise } from "./limit-advice.ts";
import { FLAG_SPELLING } from "./package-options.ts";

export { preview, previewIsolated };

/** Fuel for the startup check: enough for a program to load, and used up almost instantly. */
const STARTUP_CHECK_FUEL = 1_000_000_000;
/** After this long, a preview says why it hasn't stopped. */
const LONG_RUN_MS = 20_000;

/** Runs a package in an isolated process, and downloads the providers' Node if it's missing. */
export function runWithPinnedNode(
  pkg: Package,
  signal: AbortSignal,
  isolated: typeof runIsolated = runIsolated,
  provideNode: () => Promise<string> = providePinnedNode,
): Promise<RunResult> {
  return previewIsolated(pkg, signal, isolated).catch(async (error: unknown) => {
    if (!isQuorateError(error, "ISOLATION_UNAVAILABLE")) throw error;
    const pinnedNode = await provideNode();
    return previewIsolated(pkg, signal, (given, options) => isolated(given, { ...options, pinnedNode }));
  });
}

/**
 * Runs a package on exactly the providers' engine, to settle a difference with their answer.
 *
 * @throws FatalError `ENGINE_UNAVAILABLE`
 */
export async function runOnProvidersEngine(
  pkg: Package,
  signal: AbortSignal,
  isolated: typeof runIsolated = runIsolated,
  provideNode: () => Promise<string> = providePinnedNode,
): Promise<RunResult> {
  try {
    return await runWithPinnedNode(pkg, signal, isolated, provideNode);
  } catch (error) {
    signal.throwIfAborted();
    throw new FatalError(
      "ENGINE_UNAVAILABLE",
      "The providers' answer differs from this computer's, and their exact engine can't run here to settle it, " +
        `so either may be wrong. ${(error as Error).message}`,
    );
  }
}

/** Failure reasons, worded so that the user can fix them. */
const CAUSES: Readonly<Record<FailureCause, (exitCode: number, limits: RunLimits) => string>> = {
  [FailureCause.NonZeroExit]: (exitCode) => `it ended with exit code ${exitCode}`,
  [FailureCause.Trap]: () => "it crashed",
  [FailureCause.FuelExhausted]: (_, { fuel, wallTimeMs }) =>
    `it needs more than the ${describeFuel(fuel)} that ` +
    `${fuel === fuelFor(wallTimeMs) ? `--wall-time ${toDurationFlag(wallTimeMs / 1_000)}` : "--fuel"} allows`,
  [FailureCause.MemoryExceeded]: (_, { memoryBytes }) => `it needs more than --memory ${toSizeFlag(memoryBytes)}`,
  [FailureCause.OutputExceeded]: (_, { outputBytes }) => `it writes more than --output ${toSizeFlag(outputBytes)}`,
  [FailureCause.ProgramInvalid]: () => "it isn't a program that can run here",
};

/**
 * Runs a program locally to completion, and returns the result that providers would agree on.
 *
 * @throws FatalError `JOB_FAILED` if they would agree on a failure, or couldn't run it
 */
export async function tryProgram(pkg: Package, context: PreviewContext): Promise<GoodResult> {
  const fitted = await checkRun({ pkg, result: await preview(pkg, context.signal) }, context.signal);
  if (fitted.warning !== undefined) context.output.warn(fitted.warning);
  return await requireGood(fitted, {}, context);
}

function checkRun(fitted: FittedRun, signal: AbortSignal, run: typeof preview = preview): Promise<FittedRun> {
  return checkPreview(fitted, {
    run: (pkg, options) => run(pkg, signal, undefined, options),
    spellOption: FLAG_SPELLING.option,
  });
}

export type PreviewContext = {
  readonly signal: AbortSignal;
  readonly output: Pick<Output, "progress" | "step" | "warn">;
};

type GoodResult = Extract<RunResult, { kind: "ok" }>;

/** A package with its final limits, and its result. */
type GoodRun = { readonly pkg: Package; readonly result: GoodResult };

/** A package whose `autoLimits` may be raised. */
type UnsizedPackage = Package & { readonly autoLimits: AutoLimits };

/**
 * Like {@link tryProgram}, and raises the limits that the user left open as far as the program needs.
 *
 * @throws FatalError `JOB_FAILED`
 */
export async function sizeProgram(unsized: UnsizedPackage, context: PreviewContext): Promise<GoodRun> {
  const fitted = await runWithAutoLimits(unsized, context, preview);
  const result = await requireGood(fitted, unsized.autoLimits, context);

  reportLimits(unsized, fitted, context);
  return { pkg: fitted.pkg, result };
}

/**
 * Like {@link sizeProgram} for a job, so it also rejects a result that isn't worth paying for.
 *
 * @param fit - The connection's own local run.
 * @throws FatalError `PROGRAM_UNUSABLE`, `JOB_FAILED`, `RESULT_EMPTY`
 */
export async function requireResult(
  unsized: UnsizedPackage,
  context: PreviewContext,
  run: typeof preview = preview,
  fit?: FitPackage,
): Promise<GoodRun> {
  const fitted = await runWithAutoLimits(unsized, context, run, fit);
  requireProgram(fitted.pkg, fitted.result);

  const raised = describeRaise(unsized.manifest.limits, fitted.pkg.manifest.limits);
  const ifTooHeavy =
    "If it only needs a bigger machine, add --no-preview, and set --memory, --wall-time and --output yourself" +
    `${raised === "" ? "" : `, starting from ${raised}`}. Then you pay even if it fails at the providers, ` +
    "and only their quorum vouches for the result";
  const result = await requireGood(fitted, unsized.autoLimits, context, ifTooHeavy, run);
  requireOutput(result, "add --no-preview");

  reportLimits(unsized, fitted, context);
  return { pkg: fitted.pkg, result };
}

async function runWithAutoLimits(
  { manifest, files, autoLimits, tables }: UnsizedPackage & Pick<LoadedProgram, "tables">,
  { signal, output }: PreviewContext,
  run: typeof preview,
  fit: FitPackage = (onRaise) =>
    fitLimits({ manifest, files }, autoLimits, {
      run: (pkg, headroom) => run(pkg, signal, undefined, { headroom }),
      onRaise,
    }).then((fitted) => checkRun(fitted, signal, run)),
): Promise<FittedRun> {
  const onRaise = (limits: RunLimits): void =>
    output.progress(`it hit a limit, so running it with ${describeRaise(manifest.limits, limits)} (Ctrl-C stops this)`);
  const onLongRun = (): void =>
    output.progress("still running. Without --wall-time, an endless loop takes minutes to stop (Ctrl-C stops this)");

  const timer = "wallTimeMs" in autoLimits ? setTimeout(onLongRun, LONG_RUN_MS) : undefined;
  try {
    const fitted = await fit(onRaise);
    reportVersions(fitted, output);
    return { ...fitted, result: await withFileLines(fitted.result, tables) };
  } finally {
    clearTimeout(timer);
  }
}

/** Names the versions that a script gets, and gives the warning of its run. */
export function reportVersions({ pkg, warning }: Omit<FittedRun, "result">, output: PreviewContext["output"]): void {
  const versions = describeVersions(pkg);
  if (versions !== undefined) output.step(`it runs on ${versions}`);
  if (warning !== undefined) output.warn(warning);
}

/** Says which limits were raised. */
export function reportLimits(from: Package, { pkg }: FittedRun, { output }: PreviewContext): void {
  const { limits } = pkg.manifest;
  if (!isSameLimits(from.manifest.limits, limits))
    output.step(`it needs more than the default limits, so it gets ${describeRaise(from.manifest.limits, limits)}`);
}

/**
 * Turns a run without a result into an error that says what to do.
 *
 * @param ifTooHeavy - Advice for a program that this machine can't finish, although a provider might.
 */
export async function requireGood(
  { pkg, result }: FittedRun,
  autoLimits: AutoLimits,
  context: PreviewContext,
  ifTooHeavy = "Try a machine with more memory, or a smaller input",
  run: typeof preview = preview,
): Promise<GoodResult> {
  if (result.kind === "ok") return result;

  const { limits, tasks } = pkg.manifest;
  const refusal = `The program doesn't give a result: ${describeFailure(result, limits)}. Nothing was requested or paid.`;
  const refuse = (advice: string): FatalError => new FatalError("JOB_FAILED", `${refusal} ${advice}`);

  if (hitLimit(result)) {
    const exceeded = findExceededLimit(result) ?? "wallTimeMs";
    if (exceeded in autoLimits) throw refuse(adviseOnTopStep(exceeded));
    throw refuse(
      tasks === undefined ? await findNeededLimits(pkg, context, run) : "Raise the limit, or change the program.",
    );
  }
  if (result.kind === "failed") throw refuse(`Fix it first.${withAdvice(pkg, result.diagnostics.trimEnd())}`);

  // Providers have the same stack.
  throw refuse(result.isStackOverflow ? "Fix it first." : `${ifTooHeavy}.`);
}

function describeFailure(result: Exclude<RunResult, GoodResult>, limits: RunLimits): string {
  if (result.kind === "failed") return CAUSES[result.cause](result.exitCode, limits);
  if (result.code === ReportCode.WallTime)
    return `it takes longer than the ${limits.wallTimeMs / 1_000} s of --wall-time here`;
  return `this computer can't finish it. ${result.detail.replace(/\.$/, "")}`;
}

/** Reruns a program that hit a limit with higher limits, and returns a sentence with options that work. */
export async function findNeededLimits(
  pkg: Package,
  { signal, output }: PreviewContext,
  run: typeof preview = preview,
): Promise<string> {
  output.progress("it hit a limit, so running it with higher ones to see how much it needs (Ctrl-C stops this)");
  return adviseOnLimits(pkg.manifest.limits, await measureLimits(pkg, { run: (raised) => run(raised, signal) }));
}

/**
 * Rejects a program that can't start. Every provider would report that, and be paid for it.
 *
 * @returns The result, if the program finished during the check.
 * @throws FatalError `PROGRAM_UNUSABLE`
 */
export async function checkStartup(pkg: Package, signal: AbortSignal): Promise<RunResult | undefined> {
  const { manifest } = pkg;
  const limits = { ...manifest.limits, fuel: Math.min(manifest.limits.fuel, STARTUP_CHECK_FUEL) };
  const result = await preview({ ...pkg, manifest: { ...manifest, limits } }, signal);
  requireProgram(pkg, result);
  const isCut = result.kind === "failed" && result.cause === FailureCause.FuelExhausted;
  return isCut && limits.fuel < manifest.limits.fuel ? undefined : result;
}

/** The providers' result of a program that finished in the startup check, which has less fuel than its job. */
export async function getShortResult(
  pkg: Package,
  seen: RunResult | undefined,
  signal: AbortSignal,
): Promise<GoodResult | undefined> {
  if (seen?.kind !== "ok") return undefined;

  const result = dependsOnFuelLimit(pkg.manifest.engine) ? await preview(pkg, signal) : seen;
  return result.kind === "ok" ? result : undefined;
}

/** Describes a failure in the startup check, for a job that goes ahead without a preview. */
export function getStartupWarning({ manifest }: Package, result: RunResult | undefined): string | undefined {
  if (result?.kind !== "failed") return undefined;

  const why = CAUSES[result.cause](result.exitCode, manifest.limits);
  return `The program already fails here: ${why}. It will probably fail at the providers too, and you'd still pay.`;
}

function requireProgram(pkg: Package, result: RunResult): void {
  if (result.kind !== "failed") return;
  const { cause, diagnostics } = result;
  // A script is valid once it parses. What it throws later may be its intended result.
  if (cause !== FailureCause.ProgramInvalid && !/^(Uncaught SyntaxError| {2}File ")/.test(diagnostics)) return;
  throw new FatalError(
    "PROGRAM_UNUSABLE",
    `${pkg.manifest.program} can't run: ${diagnostics.trim()}. Nothing was requested or paid. ` +
      `Fix it, or name its kind with --runtime.${explainVersions(pkg, diagnostics)}`,
  );
}
