// `quorate check LINK`: shows a link's rules, and verifies each of its results.
import { FatalError, RetryableError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { summarizeResult } from "@quorate/programs";
import type { Certificate, CheckedLink } from "@quorate/sdk";
import { checkLink, getKeptUntil, type LinkSource, type OpenedLink, openLink } from "@quorate/sdk/internal/links";
import { type Context, reloadContext } from "../../framework/context.ts";
import { requireGreen } from "../../framework/require-green.ts";
import { parseAddress } from "../../input/units.ts";
import {
  type CheckOptions,
  describeCheck,
  getCheckSettings,
  quoteLines,
  requireAccepted,
  requireRpcUrls,
  rethrowAsUsage,
  toCheckJson,
  writeRequestedFiles,
} from "../result/check-steps.ts";
import { summarize } from "../result/print-result.ts";
import { parseRequirements } from "../result/requirements.ts";
import { describeKeptUntil, describeRules, toRulesJson } from "./describe-link.ts";
import { getLinkClient } from "./link-client.ts";

type Verdict = CheckedLink["results"][number];

/**
 * Succeeds if the link shows a result, and every result that it records is green.
 *
 * @param certificate Checks only this one against the link.
 */
export async function checkAgainstLink(
  typed: Context,
  source: LinkSource,
  options: CheckOptions,
  certificate?: Certificate,
): Promise<void> {
  const { output, signal } = typed;
  if ((options.rules ?? options.requester ?? options.draw ?? options.offline) !== undefined)
    throw usage(
      "A link states its rules, account and name, and needs the chain. Leave out --rules, --requester, --draw and --offline.",
    );

  const context = withTypedNetwork(typed, options);
  const links = await getLinkClient(context);
  const opened = await openLink(links, source, { signal });
  const hasSeveral = certificate === undefined && opened.results.length > 1;
  if (hasSeveral && (options.out ?? options.save ?? options.badge) !== undefined)
    throw usage("This link has several results. Leave out --out, --save and --badge, and read them with --json.");

  const { chainId, market, rpc } = context.network().network;
  const { notBefore, ...required } = parseRequirements(options);
  const { results, isVerified } = await checkLink(opened, {
    ...getCheckSettings(context, options, chainId),
    accepts: { chainId, market, ...required },
    certificate,
    notBefore,
    rpc,
  }).catch(rethrowAsUsage);

  const keptUntil = await getKeptUntil(links.relays, opened, { signal });
  const lines = [
    ...describeRules(opened.announcement),
    describeKeptUntil(keptUntil),
    ...results.flatMap((checked, at) => [
      "",
      ...(hasSeveral ? [`Result ${at + 1} of ${results.length}`] : []),
      ...describeResult(context, opened, checked, options),
    ]),
    ...describeTableMatches(results),
  ];

  try {
    requireResults(opened, results, options);
  } catch (error) {
    // With --json, the error is the one line of output.
    if (!output.json) output.result({}, lines);
    throw error;
  }

  const json = [];
  for (const checked of results) {
    const { certificate: shown, matchesTable } = checked;
    if (shown !== undefined) await writeRequestedFiles(shown, checked, options);
    json.push({ state: getState(checked), ...(shown && toCheckJson(shown, checked, options)), matchesTable });
  }

  const announcement = toRulesJson(opened.announcement);
  output.result({ verdict: "accepted", announcement, keptUntil, results: json }, lines);
  requireGreen("accepted", !isVerified);
}

/** The selected network, with the market and endpoints that the reader typed. */
function withTypedNetwork(context: Context, { market, rpc }: CheckOptions): Context {
  const { name, network } = context.network();
  requireRpcUrls(rpc);

  const typed = {
    market: market === undefined ? network.market : parseAddress(market, "--market"),
    rpc: rpc ?? network.rpc,
  };
  return reloadContext(context, {}, { name, network: { ...network, ...typed } });
}

function getState({ findings: [finding] }: Verdict): "found" | "missing" | "foreign" {
  if (finding?.code === "resultMissing") return "missing";
  return finding?.code === "resultForeign" ? "foreign" : "found";
}

function describeTableMatches(results: readonly Verdict[]): readonly string[] {
  const numbers = results.flatMap(({ matchesTable }, at) => (matchesTable ? at + 1 : []));
  if (numbers.length === 0 || results.length === 1) return [];

  const others = numbers.length < results.length ? " It confirms no other, so their verdicts are without it." : "";
  return ["", `Your table yields the data of result ${numbers.join(" and ")} of ${results.length}.${others}`];
}

function describeResult(
  context: Context,
  { announcement }: OpenedLink,
  checked: Verdict,
  options: CheckOptions,
): readonly string[] {
  const { certificate } = checked;
  if (certificate === undefined || checked.verdict !== "accepted") return [checked.sentence];

  const summary = summarizeResult(announcement.program.sha256, certificate.result);
  // A Merkle root is shown below, with its leaf.
  const isRoot = summarize(checked.program, certificate.result)?.leaf !== undefined;
  const headline = summary === undefined || isRoot ? [] : [quoteLines(oneLine(summary.headline)), ""];
  return [...headline, ...describeCheck(context, certificate, checked, options)];
}

function requireResults({ lockedAt }: OpenedLink, results: readonly Verdict[], options: CheckOptions): void {
  if (results.length === 0) {
    const lock = lockedAt === undefined ? "" : ` Its list was locked at ${new Date(lockedAt * 1_000).toISOString()}.`;
    throw new RetryableError("LINK_PENDING", `This link has no result yet.${lock} Check it again later.`);
  }

  const verified = results.filter((checked) => getState(checked) === "found");
  // A refusal is final, so it outranks a result that couldn't be checked.
  const refused = verified.filter(({ verdict }) => verdict === "refused");
  for (const checked of [...refused, ...verified]) requireAccepted(checked, options);
  if (verified.length > 0) return;

  const missing = results.find((checked) => getState(checked) === "missing");
  throw missing === undefined
    ? new FatalError("CERTIFICATE_REFUSED", (results[0] as Verdict).sentence)
    : new RetryableError("LINK_NOT_FOUND", missing.sentence);
}

function usage(message: string): FatalError {
  return new FatalError("USAGE_CERTIFICATE", message);
}
