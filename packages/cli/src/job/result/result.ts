import { basename } from "node:path";
import {
  FatalError,
  type Hex,
  type Package,
  parseManifest,
  readJson,
  readProgramResult,
  readTaskResults,
  shellWord,
  utf8,
} from "@quorate/core";
import { summarizeResult } from "@quorate/programs";
import {
  type Certificate,
  type CertificateShows,
  encodeCertificate,
  identifyProgram,
  parseCertificateTitle,
  type Requester,
} from "@quorate/sdk";
import { EMPTY_RESULT, hasOrigins, isSameLimits } from "@quorate/sdk/internal";
import type { RunOutput } from "@quorate/sdk/jobs";
import type { Context } from "../../framework/context.ts";
import { formatTable, oneLine } from "../../output/output.ts";
import { loadAndConfirm } from "../../package/confirm-mapping.ts";
import type { ProgramOptions } from "../../package/load-package.ts";
import { getPackageWarnings, getUnsetValueWarnings } from "../../package/package-options.ts";
import { sizeProgram } from "../../package/preview.ts";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";
import { isLocal, type Network } from "../../state/config.ts";
import { typedSeedWarnings } from "../request/draw.ts";
import { fetchData } from "../request/origins.ts";
import { describeCost } from "../request/terms.ts";
import { detail, shortId } from "../run/progress.ts";
import { proposeShows } from "./certificate-prompt.ts";
import { type OutOptions, requireDestination, requireWritableFile, saveResult } from "./save-result.ts";

/** `job preview`: writes the result where a job's result would go, and returns it. */
export async function previewJob(
  context: Context,
  program: string,
  options: ProgramOptions & OutOptions,
): Promise<Uint8Array> {
  const { output: out } = context;
  requireDestination(options);
  const origins = await fetchData(context, options);
  const pkg = await loadAndConfirm(context, program, { ...options, origins }, true);
  for (const text of [...getPackageWarnings(pkg), ...getUnsetValueWarnings(pkg), ...typedSeedWarnings(pkg)])
    out.warn(text);
  if (pkg.isRehearsal) {
    out.warn("This preview's winners don't count. The real seed comes after the list is locked.");
  }
  out.progress(`running ${program} here`);
  const defaultCost = describeCost(context, pkg);
  const sized = await sizeProgram(pkg, context);
  const { limits } = sized.pkg.manifest;
  const cost = isSameLimits(limits, pkg.manifest.limits) ? defaultCost : describeCost(context, sized.pkg);

  const { output: bytes, ...result } = sized.result;
  const { output, files } = readProgramResult(bytes);
  const { elapsedMs, fuel, memoryBytes } = result.usage;
  const size = `${output.length} bytes of output${files.size === 0 ? "" : ` and ${describeFiles(files)}`}`;
  if (result.diagnostics !== "") out.step(`not part of the result:\n${result.diagnostics.trimEnd()}`);
  out.step(
    `ok: ${size}, ${Math.round(elapsedMs)} ms, ${fuel.toLocaleString("en")} units of fuel (` +
      `${Math.ceil((100 * fuel) / limits.fuel)}% of its limit), ` +
      `${Math.ceil(memoryBytes / 2 ** 20)} MiB of memory`,
  );
  if (bytes.length === 0) out.warn(EMPTY_RESULT);
  const costLine = await cost;
  if (costLine !== undefined) out.step(costLine);
  if (options.out !== undefined) saveResult(options.out, bytes, options.overwrite);
  if (files.size > 0)
    out.step(options.out === undefined ? "to look at the files, add --out FOLDER" : `the files are in ${options.out}`);
  const names = files.size === 0 ? {} : { files: [...files.keys()] };
  if (out.json)
    out.result({ ...result, limits, output: undefined, outputText: new TextDecoder().decode(output), ...names }, []);
  // A program that writes files still prints its stdout to the terminal, as it would locally.
  else if (options.out === undefined || files.size > 0) await print(context, output, async () => pkg);
  return bytes;
}

/** Fetches the package that a result came from, or undefined if it's unavailable. */
export type PackageSource = () => Promise<Package | undefined>;

/** Prints a result: the exact bytes to a pipe, or a summary in a terminal if the program is known. */
async function print({ output }: Context, bytes: Uint8Array, getPackage: PackageSource): Promise<void> {
  const lines = output.isTerminal
    ? (describeTasks(bytes) ?? describeReadyResult(await getPackage(), bytes))
    : undefined;
  if (lines === undefined) output.raw(bytes);
  else output.result({}, lines);
}

/** The headline and table of a result, if its package is exactly a ready program. */
export function describeReadyResult(pkg: Package | undefined, bytes: Uint8Array): readonly string[] | undefined {
  const program = pkg && identifyProgram(pkg);
  const summary = program?.kind === "ready" ? summarizeResult(program.sha256, bytes) : undefined;
  if (summary === undefined) return undefined;
  const { headline, table } = summary;
  const rows = table === undefined || table.rows.length === 0 ? [] : formatTable([table.columns, ...table.rows]);
  return [oneLine(headline), ...rows.map((row) => `  ${row}`)];
}

function describeFiles(files: ReadonlyMap<string, Uint8Array>): string {
  const list = [...files].slice(0, MAX_LISTED_FILES).map(([name, { length }]) => `${name} (${length} bytes)`);
  const more = files.size > MAX_LISTED_FILES ? ` and ${files.size - MAX_LISTED_FILES} more` : "";
  return `${files.size === 1 ? "the file" : `${files.size} files:`} ${list.join(", ")}${more}`;
}

/** One line per task if the result is from `job map`, whose archive is unreadable in a terminal. */
export function describeTasks(result: Uint8Array): readonly string[] | undefined {
  try {
    const lines = readTaskResults(result).map((task, index) => {
      const text = task.kind === "ok" ? new TextDecoder().decode(readProgramResult(task.output).output) : "(failed)";
      const line = oneLine(text.trimEnd());
      return `task ${index + 1}: ${line.slice(0, MAX_TASK_LENGTH)}${line.length > MAX_TASK_LENGTH ? "…" : ""}`;
    });
    return lines.length === 0 ? undefined : [...lines, "The whole table is results.csv, in the folder of job map."];
  } catch {
    return undefined;
  }
}

const MAX_TASK_LENGTH = 100;
const MAX_LISTED_FILES = 10;

/**
 * Prints or saves a job's result.
 *
 * @param members - Extra fields for the JSON output.
 */
export async function showResult(
  context: Context,
  result: Pick<RunOutput, "jobId" | "bytes" | "from" | "resultHash" | "verified" | "recomputed"> & {
    readonly confirmed?: boolean;
  },
  { out: path, overwrite }: OutOptions,
  getPackage: PackageSource,
  members: object = {},
): Promise<void> {
  const { output } = context;
  const { jobId, from, resultHash, bytes, confirmed, verified, recomputed } = result;
  if (recomputed)
    output.warn(
      "The providers' result didn't arrive in time. This one was computed here, and matches the hash that they agreed on.",
    );
  if (confirmed === false) {
    output.step(
      "Only one RPC endpoint says that the providers agreed on this result. To be sure, name a second one: " +
        "quorate network add NAME --rpc URL URL",
    );
  }

  const { output: printed, files } = readProgramResult(bytes);
  const known = { jobId, from, resultHash, confirmed, verified, recomputed, ...members };
  if (path !== undefined) saveResult(path, bytes, overwrite);
  if (files.size > 0) {
    const where =
      path === undefined ? `: ${context.next(`job result ${shortId(jobId)} --out FOLDER`)}` : ` and saved in ${path}`;
    output.step(`${describeFiles(files)}, checked against the chain${where}`);
    if (output.json)
      output.result({ ...known, ...(path === undefined ? { bytes } : { folder: path }), files: [...files.keys()] }, []);
    else output.raw(printed);
  } else if (path !== undefined) {
    output.result({ ...known, bytes: bytes.length, file: path }, [
      `The result is in ${path}, checked against the chain.`,
    ]);
  } else if (output.json) {
    output.result({ ...known, bytes }, []);
  } else {
    if (!recomputed) detail(context, `${from} computed this result, and it matches the chain`);
    await print(context, bytes, getPackage);
  }
}

export type CertifyOptions = Pick<OutOptions, "out"> & { readonly show?: string; readonly title?: string };

/**
 * Writes a certificate for a job's result.
 *
 * @param requireResult - Called after the options are validated. It throws if the job has no correct result.
 */
export async function certify(
  context: Context,
  requester: Requester,
  jobId: Hex,
  { show, title, out }: CertifyOptions,
  requireResult: () => Promise<unknown>,
): Promise<void> {
  const { output, signal } = context;
  if (out !== undefined) requireWritableFile(out);
  if (title !== undefined) parseCertificateTitle(title);
  const isAsking = show === undefined && process.stdin.isTTY && process.stderr.isTTY && !output.json;
  const typed = parseShows(show);

  await requireResult();
  const shows = isAsking ? await proposeShows(context, requester, jobId) : typed;
  const certificate = await requester.certify(jobId, { shows, title, signal });
  const text = encodeCertificate(certificate);

  const { network } = context.network();
  if (out === undefined) {
    if (output.json) output.result({ jobId, certificate: JSON.parse(text) }, []);
    else {
      output.step(`whoever has it can check it with\n  ${howToCheck(network, "FILE").join("\n  ")}`);
      output.raw(utf8(text));
    }
    return;
  }

  safeWriteFile(out, utf8(text), SHARED);
  const check = howToCheck(network, basename(out));
  output.result({ jobId, file: out, shows, check: check[0] }, [
    `${out} shows ${describeShown(certificate, shows)}. Share it. Whoever has it can check it with`,
    ...check.map((line) => `  ${line}`),
  ]);
}

/**
 * Instructions for checking a certificate without a configured network. RPC URLs are included only for a local chain,
 * because others may contain an API key.
 */
export function howToCheck(network: Pick<Network, "chainId" | "market" | "rpc">, file: string): readonly string[] {
  const { chainId, market, rpc } = network;
  const command = `quorate check ${shellWord(file)} --market ${market} --rpc`;
  if (isLocal(network)) return [`${command} ${rpc.join(" ")}`];
  return [
    `${command} URL URL`,
    `Each URL is an RPC endpoint of chain ${chainId}. Choose two from different operators.`,
  ];
}

const visibilityDescriptions: Readonly<Record<CertificateShows, string>> = {
  result: "the result. Program and data stay secret, so a check warns that any program could have printed it",
  program: "the result, the program and its options. The data stays secret",
  everything: "program, data and result",
};

/** Says what a certificate reveals. The manifest of a program has the recipes of its data. */
export function describeShown({ package: shown }: Pick<Certificate, "package">, shows: CertificateShows): string {
  const manifest = shown !== undefined && "parts" in shown ? shown.parts.find(({ index }) => index === 0) : undefined;
  return manifest !== undefined && hasOrigins(parseManifest(readJson(manifest.bytes)))
    ? "the result, the program, its options, and the recipes by which anyone can fetch or guess its data"
    : visibilityDescriptions[shows];
}

/**
 * Parses `--show`.
 *
 * @throws FatalError `USAGE_CERTIFICATE`
 */
export function parseShows(show: string = "result"): CertificateShows {
  if (Object.hasOwn(visibilityDescriptions, show)) return show as CertificateShows;
  throw new FatalError("USAGE_CERTIFICATE", `--show ${show}: write result, program or everything.`);
}
