import { type Package, readProgramResult } from "@quorate/core/internal";
import { EMPTY_RESULT, isSameLimits } from "@quorate/sdk/internal";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import type { Context } from "../../framework/context.ts";
import { loadAndConfirm } from "../../package/confirm-mapping.ts";
import type { ProgramOptions } from "../../package/load-package.ts";
import { sizeProgram } from "../../package/preview.ts";
import { findLinkSource } from "../link/link-source.ts";
import { typedSeedWarnings } from "../request/typed-seed.ts";
import { toInputs } from "./inputs.ts";
import { describeFiles, print, summarize } from "./print-result.ts";
import { type OutOptions, requireDestination, saveResult } from "./save-result.ts";

/** `job preview`: writes the result where a job's result would go, and returns it. */
export async function previewJob(
  context: Context,
  argument: string,
  typed: ProgramOptions & OutOptions,
): Promise<Uint8Array> {
  const { output: out } = context;
  requireDestination(typed);

  const source = await findLinkSource(argument);
  const link = source && (await (await import("../link/preview-link.ts")).preparePreview(context, source, typed));
  const program = link?.program ?? argument;
  const options = { ...typed, ...link?.options };

  const origins = options.origin && (await (await import("../request/origins.ts")).fetchData(context, options));
  const pkg = await loadAndConfirm(context, program, { ...options, origins }, true);
  const destination = { ...typed, inputs: toInputs([argument, ...pkg.paths]) };
  requireDestination(destination);
  await link?.requireRules(pkg);
  for (const text of [...(pkg.notes ?? []), ...typedSeedWarnings(pkg)]) out.warn(text);
  if (pkg.isRehearsal) {
    out.warn("This preview's winners don't count. The real seed comes after the list is locked.");
  }
  out.progress(`running ${program} here`);
  const defaultCost = describeCost(context, pkg);
  const sized = await sizeProgram(pkg, context);
  const { limits } = sized.pkg.manifest;
  const cost = isSameLimits(limits, pkg.manifest.limits) ? defaultCost : describeCost(context, sized.pkg);

  const { output: bytes, openedFiles: _, trace: _trace, observed: _observed, ...result } = sized.result;
  const { output, files } = readProgramResult(bytes);
  const { elapsedMs, fuel, memoryBytes } = result.usage;
  const size = `${output.length} bytes of output${files.size === 0 ? "" : ` and ${describeFiles(files)}`}`;
  if (result.diagnostics !== "") out.step(`not part of the result:\n${result.diagnostics.trimEnd()}`);

  // A reward program logs its root, also where the summary isn't printed.
  const isSummarized = out.isTerminal && !out.json && options.out === undefined;
  const leaf = isSummarized ? undefined : summarize(identifyProgram(pkg), output)?.leaf;
  if (leaf !== undefined) out.step(`each leaf is ${leaf}`);

  out.step(
    `ok: ${size}, ${Math.round(elapsedMs)} ms, ${fuel.toLocaleString("en")} units of fuel (` +
      `${Math.ceil((100 * fuel) / limits.fuel)}% of its limit), ` +
      `${Math.ceil(memoryBytes / 2 ** 20)} MiB of memory`,
  );
  if (bytes.length === 0) out.warn(EMPTY_RESULT);
  const costLine = await cost;
  if (costLine !== undefined) out.step(costLine);
  if (options.out !== undefined) saveResult(options.out, bytes, destination);
  if (files.size > 0)
    out.step(options.out === undefined ? "to look at the files, add --out FOLDER" : `the files are in ${options.out}`);
  const names = files.size === 0 ? {} : { files: [...files.keys()] };
  if (out.json)
    out.result({ ...result, limits, output: undefined, outputText: new TextDecoder().decode(output), ...names }, []);
  // A program that writes files still prints its stdout to the terminal, as it would locally.
  else if (options.out === undefined || files.size > 0) await print(context, output, async () => pkg);
  return bytes;
}

async function describeCost(context: Context, pkg: Package): Promise<string | undefined> {
  const hasNetwork = Object.keys(context.config.networks).length > 0;
  return hasNetwork ? (await import("../request/terms.ts")).describeCost(context, pkg) : undefined;
}
