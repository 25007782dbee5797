import { existsSync, rmSync, statSync } from "node:fs";
import {
  type Address,
  FatalError,
  type Hex,
  isQuorateError,
  type Package,
  RetryableError,
  readProgramResult,
  readTaskResults,
} from "@quorate/core";
import type { Certificate } from "@quorate/sdk";
import { checkCertificate, parseCertificate } from "@quorate/sdk";
import { getVerdictName } from "@quorate/sdk/jobs";
import { taskTable } from "@quorate/sdk/tasks";
import type { Command } from "commander";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { getOriginRpc } from "../job/request/origins.ts";
import { parseRequirements, type RequirementOptions } from "../job/result/requirements.ts";
import {
  type OutOptions,
  requireDestination,
  requireWritableFile,
  saveFiles,
  saveResult,
  withOutOptions,
} from "../job/result/save-result.ts";
import { requirePart } from "../parts.ts";
import { readTrust } from "../state/trust-file.ts";

type CheckOptions = OutOptions &
  RequirementOptions & {
    readonly market?: string;
    readonly rpc?: readonly string[];
    readonly again?: boolean;
    readonly save?: string;
    readonly badge?: string;
  };

/** Certificates can contain the whole program and its data. */
const MAX_CERTIFICATE_BYTES = 256 * 1_048_576;
/** A longer result would push the verdict off the screen. */
const MAX_SHOWN_BYTES = 10_000;

/** `quorate check`: verifies a certificate. It needs no key, account or job. */
export function checkCommand(command: Command): void {
  withOutOptions(command)
    .argument("<file>", "certificate as a file or link, or the ID of a public job")
    .option("--market <address>", "market you trust (default: your network's)")
    .option("--rpc <url...>", "JSON-RPC URLs of its chain (default: your network's)")
    .option("--rules <hash>", "accept only a job with this announced hash, from quorate job rules")
    .option("--table <file>", "accept only if this published table, read as the job says, yields the job's data")
    .option("--program <name>", "accept only this ready program, or the program with this SHA-256")
    .option("--set <name=value...>", "accept only these settings of a ready program, and defaults for the rest")
    .option("--arg <text...>", "accept only exactly these arguments of custom code")
    .option("--engine <name@version>", "accept only this engine, such as wasi-p1@1.3.0")
    .option("--requester <address>", "accept only a job that this account requested")
    .option("--draw <name>", "accept only the draw that --requester announced under this name, decided by a beacon")
    .option("--not-before <time>", "accept only a draw committed after its announcement, such as 2027-05-01T18:00Z")
    .option("--provider <address...>", "accept only if a quorum of these providers gave the result")
    .option("--origin <recipe...>", "accept only if all data comes from these JSON recipes, and matches the chain")
    .option("--origin-rpc <url...>", "more JSON-RPC URLs for checking the data: archive endpoints, or another chain's")
    .option("--again", "also rerun the program locally, if the certificate shows the program and data")
    .option("--offline", "skip the on-chain checks")
    .option("--save <folder>", "save the program and data it shows into a new folder")
    .option("--badge <file>", "write a badge for a README, as SVG")
    .action(action(check));
}

async function check(context: Context, file: string, options: CheckOptions): Promise<void> {
  const { output, signal } = context;
  // The program is untrusted, so it runs in the providers' sandbox or not at all.
  if (options.again === true) requirePart("node");
  const [{ previewIsolated }, { withInterpreter }] = await Promise.all([
    import("../package/preview.ts"),
    import("@quorate/runtimes"),
  ]);

  requireDestination(options);
  const required = parseRequirements(options);
  if (options.badge !== undefined) requireWritableFile(options.badge);
  if (options.save !== undefined && existsSync(options.save))
    throw new FatalError("FILE_EXISTS", `${options.save} already exists. Choose a new folder.`);

  const certificate = await loadCertificate(context, file);
  const { market, rpc } = await resolveTrustedMarket(context, certificate, options);
  const knownProviders = readTrust(context.home).allow.map(({ provider }) => provider);
  const findOriginRpc = getOriginRpc(context, options, certificate.chainId);

  if (options.again === true) output.progress("running the program again here");
  const checked = await checkCertificate(certificate, {
    accepts: { chainId: certificate.chainId, market, ...required },
    knownProviders,
    rpc: options.offline === true ? [] : rpc,
    originRpc(chainId) {
      output.progress(`fetching the data again from chain ${chainId}`);
      return findOriginRpc(chainId);
    },
    again: options.again === true && (async (pkg) => previewIsolated(await withInterpreter(pkg), signal)),
    signal,
  }).catch((cause: unknown) => {
    // A script must be able to tell its own mistake from a refused certificate.
    throw isQuorateError(cause, "ACCEPTS_INVALID")
      ? new FatalError("USAGE_CERTIFICATE", cause.message, { cause })
      : cause;
  });

  if (checked.verdict === "refused") {
    // An earlier check may have left a badge, which pages would go on showing.
    if (options.badge !== undefined && statSync(options.badge, { throwIfNoEntry: false })?.isFile())
      rmSync(options.badge);
    throw new FatalError("CERTIFICATE_REFUSED", checked.sentence);
  }
  if (checked.verdict === "unknown") {
    const lacksProviders = required.providers !== undefined && checked.settlement?.isPruned === true;
    throw new RetryableError(lacksProviders ? "HISTORY_PRUNED" : "NODE_UNREACHABLE", checked.sentence);
  }

  await writeRequestedFiles(certificate, checked, options);

  const { verdict, sentence, caveats, program, facts, ruleFacts = [], title, jobId, settlement, steps } = checked;
  const { result, blocks } = certificate;
  const found = { verdict, sentence, caveats, program, facts, ruleFacts, title: title?.text, jobId, result };
  output.result(
    { ...found, settlement, steps, draw: checked.draw?.words, origins: checked.origins, blocks, file: options.out },
    describeCheck(certificate, checked, knownProviders, options),
  );
}

type Checked = Awaited<ReturnType<typeof checkCertificate>>;

/** Reads a certificate from a file or link, or builds the one of a public job. */
async function loadCertificate(context: Context, source: string): Promise<Certificate> {
  const isPartialJobId = /^0x[0-9a-f]*$/i.test(source) && source.length < 66 && !existsSync(source);
  if (isPartialJobId)
    throw new FatalError("USAGE_JOB", `${source} is only the start of a job ID. Type all 66 characters.`);

  if (/^0x[0-9a-f]{64}$/i.test(source)) return await certifyPublic(context, source.toLowerCase() as Hex);
  if (/^https?:/i.test(source)) return parseCertificate(await readLink(source, context.signal));

  const { readTextFile } = await import("../input/json-file.ts");
  return parseCertificate(readTextFile(source, "certificate", MAX_CERTIFICATE_BYTES));
}

/** Handles `--out`, `--save` and `--badge`. */
async function writeRequestedFiles(certificate: Certificate, checked: Checked, options: CheckOptions): Promise<void> {
  const { sentence, caveats, settlement, package: pkg } = checked;
  if (options.out !== undefined) saveResult(options.out, certificate.result, options.overwrite);

  if (options.save !== undefined) {
    if (pkg === undefined)
      throw new FatalError("USAGE_CERTIFICATE", "The certificate only shows its result, so there's nothing to --save.");
    saveFiles(options.save, pkg.files);
  }

  if (options.badge !== undefined) {
    if (settlement === undefined) throw new FatalError("USAGE_BADGE", "A badge needs the chain. Leave out --offline.");
    const { SHARED, safeWriteFile } = await import("../state/atomic-write.ts");
    const { badge } = await import("../output/badge.ts");
    safeWriteFile(options.badge, badge({ sentence, caveats }, settlement), SHARED);
  }
}

function describeCheck(
  { chainId, result }: Certificate,
  checked: Checked,
  trustList: readonly Address[],
  { save, out }: CheckOptions,
): readonly string[] {
  const { sentence, explanation, facts, ruleFacts = [], title, jobId, settlement, package: pkg } = checked;
  const lines = [sentence, ...explanation, ""];

  if (title !== undefined) lines.push(`${title.label}: ${JSON.stringify(title.text)}`);
  for (const { label, text } of [...facts, ...ruleFacts]) lines.push(`${label}: ${text}`);

  lines.push(`Job ${jobId} on chain ${chainId}`);
  for (const { provider, role, verdict, isKnown } of settlement?.providers ?? []) {
    const trust = isKnown ? explainTrust(provider, trustList) : "";
    lines.push(`  ${role.padEnd(6)}  ${provider}  ${getVerdictName(verdict)}${trust}`);
  }

  if (save !== undefined) lines.push(`Saved in ${save}: ${[...(pkg?.files.keys() ?? [])].join(", ")}`);
  lines.push("", out === undefined ? formatResult(result, pkg) : `The result is in ${out}.`);

  // A result can push the first line off the screen.
  lines.push("", `The verdict again: ${sentence}`);
  return lines;
}

function explainTrust(provider: Address, trustList: readonly Address[]): string {
  const isListed = trustList.some((listed) => listed.toLowerCase() === provider.toLowerCase());
  return isListed ? "  (on your trust list)" : "  (named with --provider)";
}

/** Anyone can build the certificate of a public job. */
async function certifyPublic(context: Context, jobId: Hex): Promise<Certificate> {
  const { getRequester } = await import("../job/client.ts");
  const requester = await getRequester(context, { signs: false, watches: jobId });
  try {
    return await requester.certify(jobId, { shows: "everything", signal: context.signal });
  } catch (error) {
    if (!isQuorateError(error, "JOB_UNKNOWN")) throw error;
    throw new FatalError(
      "JOB_UNKNOWN",
      `Job ${jobId} isn't public, or not on this network. Ask whoever requested it for a certificate.`,
    );
  }
}

/** A certificate link contains the certificate. Any other URL is downloaded. */
async function readLink(link: string, signal: AbortSignal): Promise<string> {
  if (link.includes("#")) return link;
  const bytes = await (await import("@quorate/sdk/internal/node")).download(link, MAX_CERTIFICATE_BYTES, signal);
  if (bytes === undefined) throw new FatalError("USAGE_FILE", `There is no certificate at ${link}. Check the address.`);
  return new TextDecoder().decode(bytes);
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
function quoteLines(text: string): string {
  return `> ${text.replace(/\n$/, "").replaceAll("\n", "\n> ")}`;
}

/** The market that the user trusts, and RPC endpoints for its chain. */
async function resolveTrustedMarket(
  { config, options: { network: typed } }: Context,
  { chainId, market }: Certificate,
  options: CheckOptions,
): Promise<{ readonly market: Address; readonly rpc: readonly string[] }> {
  const { parseAddress } = await import("../input/units.ts");
  // A draw's name is unique per chain, so the certificate must not choose among the user's networks.
  const chosen = typed ?? (options.draw === undefined ? undefined : config.network);
  const networks = Object.entries(config.networks)
    .filter(([name, network]) => network.chainId === chainId && (chosen === undefined || name === chosen))
    .map(([, network]) => network);
  const known = networks.find((network) => network.market.toLowerCase() === market.toLowerCase()) ?? networks[0];

  // Without a chain there is no trust anchor, so nothing is accepted.
  const other = known?.market ?? (options.offline === true ? market : undefined);
  const own = options.market === undefined ? other : parseAddress(options.market, "--market");
  const rpc = options.rpc ?? known?.rpc;
  if (own === undefined || (rpc === undefined && options.offline !== true)) {
    throw new FatalError(
      "CONFIG_NO_NETWORK",
      `The certificate is from chain ${chainId}, and ` +
        `${chosen === undefined ? "none of your networks is" : `your network ${chosen} isn't`} on it. ` +
        "Name the market that you trust, and two RPC endpoints: --market 0x… --rpc URL URL",
    );
  }

  const bad = rpc?.find((url) => !/^https?:/i.test(url) || !URL.canParse(url));
  if (bad !== undefined) {
    throw new FatalError(
      "USAGE_NETWORK",
      `--rpc "${bad}" isn't an RPC endpoint's URL. It starts with http:// or https://.`,
    );
  }
  return { market: own, rpc: rpc ?? [] };
}
