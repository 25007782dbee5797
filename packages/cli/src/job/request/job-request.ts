// Turns the flags of `job run`, `job request` and `job repeat` into the request that a connection takes.
import type { Package } from "@quorate/core";
import { type FitPackage, isSameLimits, requireOriginBlocks } from "@quorate/sdk/internal";
import { certificateWording } from "@quorate/sdk/internal/certificate-wording";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import type { FrontEnd, JobRequest, LoadedWork, WithFrontEnd } from "@quorate/sdk/internal/node";
import { checkProjectRun, getDefaultLabel, getIdentities, NOT_CHECKED } from "@quorate/sdk/internal/node";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { loadAndConfirm } from "../../package/confirm-mapping.ts";
import type { LoadedPackage } from "../../package/load-package.ts";
import { FLAG_SPELLING } from "../../package/package-options.ts";
import {
  checkStartup,
  getShortResult,
  getStartupWarning,
  preview,
  reportVersions,
  requireResult,
} from "../../package/preview.ts";
import { toInputs } from "../result/inputs.ts";
import { requireDestination } from "../result/save-result.ts";
import { checkDrawOptions, toDrawRequest } from "./draw.ts";
import { fetchRunData, readRecipes } from "./origins.ts";
import { checkFlags, parseCommitWindow, parseTerms, parseVia, type RequestOptions } from "./request.ts";
import { showSuggestedPrice, showTakers } from "./terms.ts";
import { typedSeedWarnings } from "./typed-seed.ts";

const ROOT_ONLY =
  "This job gives a Merkle root or its proofs, and pays nobody. A RewardDistributor can't accept it unless it's " +
  "registered there before it settles, which this command doesn't do. To pay out through one: quorate create rewards";

/** A command's program, with its data. */
export type LoadedJob = {
  readonly program: string;
  /** With the files that it was made of, in `inputs`. */
  readonly options: RequestOptions;
  readonly work: LoadedWork & { readonly pkg: LoadedPackage };
};

/**
 * Loads a program and its data, and shows what was read.
 *
 * @param program - A path, or the name of a ready program.
 */
export async function loadJob(context: Context, program: string, typed: RequestOptions): Promise<LoadedJob> {
  const { output, signal } = context;
  checkFlags(typed);

  const { origins, snapshot } = (await fetchRunData(context, typed)) ?? {};
  const pkg = await loadAndConfirm(context, program, { ...typed, origins }, true, { isPaying: true });
  const options = { ...typed, inputs: toInputs([...(typed.inputs ?? []), ...pkg.paths]) };
  requireDestination(options);

  if (pkg.isRehearsal) requireOriginBlocks(readRecipes(options) ?? [], "A draw");
  checkDrawOptions(pkg, options);
  for (const text of findWarnings(pkg, options)) output.warn(text);

  const work = { pkg, autoLimits: pkg.autoLimits, snapshot };
  if (options.preview === true || pkg.isRehearsal) return { program, options, work };

  reportVersions({ pkg }, output);
  const seen = await checkStartup(pkg, signal);
  const unchecked = pkg.sends !== undefined && options.preview === undefined ? NOT_CHECKED : undefined;
  const incomplete = seen === undefined ? unchecked : checkProjectRun({ pkg, result: seen }).warning;
  if (incomplete !== undefined) output.warn(incomplete);

  const failure = getStartupWarning(pkg, seen);
  if (failure !== undefined) output.warn(failure);

  // `job request` has no preview, but still compares the result of a short program.
  const result = options.preview === undefined ? await getShortResult(pkg, seen, signal) : undefined;
  return { program, options, work: { ...work, localRun: result ?? false } };
}

/** @param confirmLock - Called before a draw is locked on chain, which can't be undone. It may throw. */
export function toJobRequest(
  context: Context,
  job: LoadedJob,
  token: Token,
  confirmLock?: () => Promise<void>,
): WithFrontEnd<JobRequest> & { readonly frontEnd: FrontEnd } {
  const { output } = context;
  const { program, options, work } = job;

  const frontEnd: FrontEnd = {
    inputsHash: getIdentities(work.pkg)?.inputsHash,
    defaultTerms: options.defaultTerms,
    defaultLabel: getDefaultLabel(program),
    async load(wanted) {
      if (wanted === program) return work;
      output.step(`this list was locked for ${wanted}, so that version draws`);
      return (await loadJob(context, wanted, options)).work;
    },
    spellOption: FLAG_SPELLING.option,
    showPreview: (pkg, fit) => showPreview(context, job, pkg, fit),
    confirmPlan(plan, providers) {
      if (options.price === undefined) showSuggestedPrice(context, plan.options, token);
      // `job request` has no preview option, because its job is opened later.
      if (options.preview === undefined) showTakers(context, providers, token);
    },
    onSeed: (source) => output.step(`the seed is from ${source.replace(/, signature \w+$/, "")}`),
  };

  const draw = toDrawRequest(context, work.pkg, options, confirmLock);
  return { program, ...parseTerms(options, token, work.pkg), via: parseVia(options), draw, frontEnd };
}

async function showPreview(context: Context, job: LoadedJob, pkg: Package, fit: FitPackage): Promise<void> {
  const { pkg: sized, result } = await requireResult({ ...job.work.pkg, ...pkg }, context, preview, fit);
  requireDestination(job.options, result.output);

  const isRaised = !isSameLimits(sized.manifest.limits, pkg.manifest.limits);
  if (isRaised && identifyProgram(pkg).kind !== "ready")
    context.output.step("a rules hash only matches this job if it has these limits");
}

function findWarnings(pkg: LoadedPackage, options: RequestOptions): readonly string[] {
  const warnings = [...(pkg.notes ?? []), ...typedSeedWarnings(pkg)];

  const identified = identifyProgram(pkg);
  if (identified.kind === "ready" && identified.name === "reward-root") warnings.push(ROOT_ONLY);
  if (identified.kind === "unidentified")
    warnings.push(
      `A certificate of this job won't name its program. ${certificateWording.alterations[identified.reason]}`,
    );

  const { wallTimeMs } = pkg.manifest.limits;
  if (wallTimeMs > parseCommitWindow(options, wallTimeMs) * 500)
    warnings.push(
      "Providers won't take a program that may run for more than half of the commit window. Yours may run for " +
        `${wallTimeMs / 1_000} s. Choose a shorter --wall-time, or a --commit-window of ${wallTimeMs / 500} s or more.`,
    );
  return warnings;
}
