import { existsSync } from "node:fs";
import { type Address, FatalError, type Hex, isQuorateError } from "@quorate/core/internal";
import type { Certificate } from "@quorate/sdk";
import { checkCertificate, parseCertificate } from "@quorate/sdk";
import type { Command } from "commander";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { requireGreen } from "../framework/require-green.ts";
import { findLinkSource } from "../job/link/link-source.ts";
import {
  type CheckOptions,
  describeCheck,
  getCheckSettings,
  requireAccepted,
  requireRpcUrls,
  rethrowAsUsage,
  toCheckJson,
  writeRequestedFiles,
} from "../job/result/check-steps.ts";
import { requireNoInput } from "../job/result/inputs.ts";
import { parseRequirements } from "../job/result/requirements.ts";
import { requireDestination, requireWritableFile, withOutOptions } from "../job/result/save-result.ts";
import { requirePart } from "../parts.ts";

/** Certificates can contain the whole program and its data. */
const MAX_CERTIFICATE_BYTES = 256 * 1_048_576;

/** `quorate check`: verifies a certificate. It needs no key, account or job. */
export function checkCommand(command: Command): void {
  withOutOptions(command)
    .argument("<file>", "announcement link or its file, certificate as a file or link, or the ID of a public job")
    .option("--market <address>", "market you trust (default: your network's)")
    .option("--rpc <url...>", "JSON-RPC URLs of its chain (default: your network's)")
    .option("--link <link>", "accept only a result of this announcement link, or of its file")
    .option("--rules <hash>", "accept only a job with this announced hash, from quorate job rules")
    .option("--table <file>", "accept only if this published table, read as the job says, yields the job's data")
    .option("--encoding <name>", "encoding of that table, if it isn't UTF-8 and the job records none")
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

async function check(context: Context, file: string, typed: CheckOptions): Promise<void> {
  const options = { ...typed, inputs: typed.link === undefined ? [file] : [file, typed.link] };
  // The program is untrusted, so it runs in the providers' sandbox or not at all.
  if (options.again === true) requirePart("node");
  requireDestination(options);
  const required = parseRequirements(options);
  if (options.badge !== undefined) {
    requireNoInput([options.badge], options.inputs, "--badge");
    requireWritableFile(options.badge);
  }
  if (options.save !== undefined && existsSync(options.save))
    throw new FatalError("FILE_EXISTS", `${options.save} already exists. Choose a new folder.`);

  const source = await findLinkSource(options.link ?? file);
  if (source !== undefined) {
    const { checkAgainstLink } = await import("../job/link/check-link.ts");
    const saved = options.link === undefined ? undefined : await loadCertificate(context, file);
    return await checkAgainstLink(context, source, options, saved);
  }
  if (options.link !== undefined)
    throw new FatalError("USAGE_CERTIFICATE", "--link takes an announcement link, or the path of its file.");

  const certificate = await loadCertificate(context, file);
  const { market, rpc } = await resolveTrustedMarket(context, certificate, options);
  const checked = await checkCertificate(certificate, {
    ...getCheckSettings(context, options, certificate.chainId),
    accepts: { chainId: certificate.chainId, market, ...required },
    rpc: options.offline === true ? [] : rpc,
  }).catch(rethrowAsUsage);

  requireAccepted(checked, options);
  await writeRequestedFiles(certificate, checked, options);
  context.output.result(
    toCheckJson(certificate, checked, options),
    describeCheck(context, certificate, checked, options),
  );
  requireGreen(checked.verdict, !checked.isVerified);
}

/** Reads a certificate from a file or link, or builds the one of a public job. */
async function loadCertificate(context: Context, source: string): Promise<Certificate> {
  const isPartialJobId = /^0x[0-9a-f]*$/i.test(source) && source.length < 66 && !existsSync(source);
  if (isPartialJobId)
    throw new FatalError("USAGE_JOB", `${source} is only the start of a job ID. Type all 66 characters.`);

  if (/^0x[0-9a-f]{64}$/i.test(source)) return await certifyPublic(context, source.toLowerCase() as Hex);
  if (/^https?:/i.test(source)) return parseCertificate(await readLink(source, context.signal));
  if (source.includes("#/certificate/") && !existsSync(source)) return parseCertificate(source);

  const { readTextFile } = await import("../input/json-file.ts");
  return parseCertificate(readTextFile(source, "certificate", MAX_CERTIFICATE_BYTES));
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

  requireRpcUrls(rpc);
  return { market: own, rpc: rpc ?? [] };
}
