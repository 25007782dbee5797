import { basename } from "node:path";
import {
  endpointName,
  FatalError,
  type Hex,
  parseManifest,
  readJson,
  readProgramResult,
  shellWord,
  utf8,
} from "@quorate/core/internal";
import { type Certificate, type CertificateShows, encodeCertificate } from "@quorate/sdk";
import { hasOrigins } from "@quorate/sdk/internal";
import { parseCertificateTitle } from "@quorate/sdk/internal/certificates";
import { NO_EVIDENCE_WARNING } from "@quorate/sdk/internal/steps";
import type { RunOutput } from "@quorate/sdk/jobs";
import type { Requester } from "@quorate/sdk/steps";
import type { Context } from "../../framework/context.ts";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";
import { isLocal, type Network } from "../../state/config.ts";
import { detail, shortId } from "../run/progress.ts";
import { proposeShows } from "./certificate-prompt.ts";
import { findDisclosureWarning } from "./certificate-warnings.ts";
import { readInputs, requireNoInput } from "./inputs.ts";
import { describeFiles, type PackageSource, print } from "./print-result.ts";
import { type OutOptions, requireWritableFile, saveResult } from "./save-result.ts";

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
  { out: path, overwrite, inputs }: OutOptions,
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
  if (path !== undefined) saveResult(path, bytes, { overwrite, inputs });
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

export type CertifyOptions = Pick<OutOptions, "out"> & {
  readonly show?: string;
  readonly title?: string;
  readonly evidence?: boolean;
};

/** Tells whoever makes a certificate if it lacks evidence. */
export function warnOfMissingEvidence({ output }: Context, { evidence }: Certificate): void {
  if (evidence !== undefined) return;
  output.warn(`${NO_EVIDENCE_WARNING} To see why, certify the job again with --evidence.`);
}

/**
 * Writes a certificate for a job's result.
 *
 * @param requireResult - Called after the options are validated. It throws if the job has no correct result.
 */
export async function certify(
  context: Context,
  requester: Requester,
  jobId: Hex,
  { show, title, evidence, out }: CertifyOptions,
  requireResult: () => Promise<unknown>,
): Promise<void> {
  const { output, signal } = context;
  if (out !== undefined) {
    requireNoInput([out], readInputs(context.home, jobId));
    requireWritableFile(out);
  }
  if (title !== undefined) parseCertificateTitle(title);
  const isAsking = show === undefined && process.stdin.isTTY && process.stderr.isTTY && !output.json;
  const typed = parseShows(show);

  await requireResult();
  const shows = isAsking ? await proposeShows(context, requester, jobId) : typed;
  const certificate = await requester.certify(jobId, { shows, title, evidence, signal });
  const text = encodeCertificate(certificate);

  const warning = shows !== "result" && findDisclosureWarning(await requester.fetchPackage(jobId, { signal }), shows);
  if (warning) output.warn(warning);

  warnOfMissingEvidence(context, certificate);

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
  const hasNoKey = rpc.every((url) => url.replace(/\/$/, "") === `http://${endpointName(url)}`);
  if (isLocal(network) && hasNoKey) return [`${command} ${rpc.join(" ")}`];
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
