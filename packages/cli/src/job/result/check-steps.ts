// What `quorate check` does alike for a certificate and for a link's results.
import { rmSync, statSync } from "node:fs";
import {
  type Address,
  endpointName,
  FatalError,
  isQuorateError,
  oneLine,
  type Package,
  RetryableError,
  readProgramResult,
  readTaskResults,
} from "@quorate/core/internal";
import type { Certificate, CheckCertificateOptions, CheckedCertificate } from "@quorate/sdk";
import { getVerdictName } from "@quorate/sdk/internal/jobs";
import { taskTable } from "@quorate/sdk/internal/tasks";
import type { Context } from "../../framework/context.ts";
import { readTrust } from "../../state/trust-file.ts";
import { getOriginRpc } from "../request/origins.ts";
import { summarize } from "./print-result.ts";
import type { RequirementOptions } from "./requirements.ts";
import { type OutOptions, saveFiles, saveResult } from "./save-result.ts";

export type CheckOptions = OutOptions &
  RequirementOptions & {
    readonly link?: string;
    readonly market?: string;
    readonly rpc?: readonly string[];
    readonly again?: boolean;
    readonly save?: string;
    readonly badge?: string;
  };

/** A longer result would push the verdict off the screen. */
const MAX_SHOWN_BYTES = 10_000;

/** How to check a result on this machine, whatever is required of it. */
export function getCheckSettings(
  context: Context,
  options: CheckOptions,
  chainId: number,
): Pick<CheckCertificateOptions, "knownProviders" | "originRpc" | "again" | "signal"> {
  const { home, output, signal } = context;
  const findOriginRpc = getOriginRpc(context, options, chainId);

  const runAgain = async (pkg: Package) => {
    output.progress("running the program again here");
    const [{ previewIsolated }, { withInterpreter }] = await Promise.all([
      import("../../package/preview.ts"),
      import("@quorate/runtimes/internal"),
    ]);
    return previewIsolated(await withInterpreter(pkg), signal);
  };

  return {
    knownProviders: listTrusted(home),
    originRpc(originChainId) {
      output.progress(`fetching the data again from chain ${originChainId}`);
      return findOriginRpc(originChainId);
    },
    again: options.again === true && runAgain,
    signal,
  };
}

/** A script must be able to tell its own mistake from a refused certificate. */
export function rethrowAsUsage(cause: unknown): never {
  throw isQuorateError(cause, "ACCEPTS_INVALID")
    ? new FatalError("USAGE_CERTIFICATE", cause.message, { cause })
    : cause;
}

/** @throws FatalError `USAGE_NETWORK` */
export function requireRpcUrls(rpc: readonly string[] | undefined): void {
  const bad = rpc?.find((url) => !/^https?:/i.test(url) || !URL.canParse(url));
  if (bad !== undefined) {
    throw new FatalError(
      "USAGE_NETWORK",
      `--rpc "${endpointName(bad)}" isn't an RPC endpoint's URL. It starts with http:// or https://.`,
    );
  }
}

/** @throws FatalError `CERTIFICATE_REFUSED`; RetryableError `HISTORY_PRUNED`, `NODE_UNREACHABLE` */
export function requireAccepted(
  { verdict, sentence, settlement }: CheckedCertificate,
  { badge, provider }: CheckOptions,
): void {
  if (verdict === "refused") {
    // An earlier check may have left a badge, which pages would go on showing.
    if (badge !== undefined && statSync(badge, { throwIfNoEntry: false })?.isFile()) rmSync(badge);
    throw new FatalError("CERTIFICATE_REFUSED", sentence);
  }
  if (verdict === "unknown") {
    const lacksProviders = provider !== undefined && settlement?.isPruned === true;
    throw new RetryableError(lacksProviders ? "HISTORY_PRUNED" : "NODE_UNREACHABLE", sentence);
  }
}

/** A check for `--json`. */
export function toCheckJson(
  { result, blocks }: Certificate,
  checked: CheckedCertificate,
  { out }: CheckOptions,
): object {
  const { verdict, sentence, caveats, program, facts, ruleFacts = [], title, jobId, settlement, steps } = checked;
  const found = { verdict, sentence, caveats, program, facts, ruleFacts, title: title?.text, jobId, result };
  return { ...found, settlement, steps, draw: checked.draw?.words, origins: checked.origins, blocks, file: out };
}

/** Handles `--out`, `--save` and `--badge`. */
export async function writeRequestedFiles(
  certificate: Certificate,
  checked: CheckedCertificate,
  options: CheckOptions,
): Promise<void> {
  const { sentence, caveats, settlement, package: pkg } = checked;
  if (options.out !== undefined) saveResult(options.out, certificate.result, options);

  if (options.save !== undefined) {
    if (pkg === undefined)
      throw new FatalError("USAGE_CERTIFICATE", "The certificate only shows its result, so there's nothing to --save.");
    saveFiles(options.save, pkg.files);
  }

  if (options.badge !== undefined) {
    if (settlement === undefined) throw new FatalError("USAGE_BADGE", "A badge needs the chain. Leave out --offline.");
    const { SHARED, safeWriteFile } = await import("../../state/atomic-write.ts");
    const { badge } = await import("../../output/badge.ts");
    safeWriteFile(options.badge, badge({ sentence, caveats }, settlement), SHARED);
  }
}

export function describeCheck(
  { home }: Context,
  { chainId, result }: Certificate,
  checked: CheckedCertificate,
  { save, out }: CheckOptions,
): readonly string[] {
  const { sentence, explanation, facts, ruleFacts = [], title, jobId, settlement, package: pkg } = checked;
  const lines = [sentence, ...explanation, ""];

  if (title !== undefined) lines.push(`${title.label}: ${JSON.stringify(title.text)}`);
  for (const { label, text } of [...facts, ...ruleFacts]) lines.push(`${label}: ${text}`);

  lines.push(`Job ${jobId} on chain ${chainId}`);
  for (const { provider, role, verdict, isKnown } of settlement?.providers ?? []) {
    const trust = isKnown ? explainTrust(provider, listTrusted(home)) : "";
    lines.push(`  ${role.padEnd(6)}  ${provider}  ${getVerdictName(verdict)}${trust}`);
  }

  if (save !== undefined) lines.push(`Saved in ${save}: ${[...(pkg?.files.keys() ?? [])].join(", ")}`);

  // A Merkle root's bytes aren't text, and don't say which leaf they're for.
  const summary = summarize(checked.program, result);
  if (summary?.leaf !== undefined) lines.push("", quoteLines(oneLine(summary.headline)));

  lines.push("", out === undefined ? formatResult(result, pkg) : `The result is in ${out}.`);

  // A result can push the first line off the screen.
  lines.push("", `The verdict again: ${sentence}`);
  return lines;
}

function explainTrust(provider: Address, trustList: readonly Address[]): string {
  const isListed = trustList.some((listed) => listed.toLowerCase() === provider.toLowerCase());
  return isListed ? "  (on your trust list)" : "  (named with --provider)";
}

function listTrusted(home: string): readonly Address[] {
  return readTrust(home).allow.map(({ provider }) => provider);
}

function formatResult(result: Uint8Array, pkg: Package | undefined): string {
  const save = "Save it with --out.";
  const tasks = pkg?.manifest.tasks;
  if (tasks !== undefined) {
    const rows = tasks.map(({ args }) => ({ task: args.join(" ") }));
    return `The results:\n${quoteLines(taskTable(rows, readTaskResults(result)).table.replaceAll("\r", ""))}`;
  }

  const { output, files } = readProgramResult(result);
  const names = files.size === 0 ? "" : `The program wrote ${[...files.keys()].join(", ")}. ${save}`;
  if (names !== "" && output.length === 0) return names;
  if (output.length > MAX_SHOWN_BYTES) return `The result has ${result.length} bytes. ${save}`;
  try {
    const text = quoteLines(new TextDecoder("utf-8", { fatal: true }).decode(output));
    return `The result:\n${text}\n${names}`.trimEnd();
  } catch {
    return `The result isn't text. ${save}`;
  }
}

/** Prefixes each line of untrusted text, so that it can't pass for the CLI's own output. */
export function quoteLines(text: string): string {
  return `> ${text.replace(/\n$/, "").replaceAll("\n", "\n> ")}`;
}
