// `quorate check LINK`: shows a link's rules, and verifies each of its results.
import { FatalError, RetryableError } from "@quorate/core";
import { summarizeResult } from "@quorate/programs";
import type { Certificate, CheckedCertificate } from "@quorate/sdk";
import {
  checkLinkResult,
  getKeptUntil,
  type LinkResult,
  type LinkSource,
  linkWording,
  type OpenedLink,
  openLink,
} from "@quorate/sdk/internal/links";
import { type Context, reloadContext } from "../../framework/context.ts";
import { requireGreen } from "../../framework/require-green.ts";
import { parseAddress } from "../../input/units.ts";
import { oneLine } from "../../output/output.ts";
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

type Verified = {
  readonly state: "found";
  readonly certificate: Certificate;
  readonly checked: CheckedCertificate;
  /** Whether the reader's table yields its data. Absent unless it does for some result. */
  readonly matchesTable?: boolean;
};
type Finding = Verified | { readonly state: "missing" | "foreign" };

/** Succeeds if the link shows a result, and every result that it records is green. */
export async function checkLink(typed: Context, source: LinkSource, options: CheckOptions): Promise<void> {
  const { output, signal } = typed;
  if ((options.rules ?? options.requester ?? options.draw ?? options.offline) !== undefined)
    throw usage(
      "A link states its rules, account and name, and needs the chain. Leave out --rules, --requester, --draw and --offline.",
    );

  const context = withTypedNetwork(typed, options);
  const links = await getLinkClient(context);
  const opened = await openLink(links, source, { signal });
  if (opened.results.length > 1 && (options.out ?? options.save ?? options.badge) !== undefined)
    throw usage("This link has several results. Leave out --out, --save and --badge, and read them with --json.");

  const findings = await checkResults(context, opened, options);
  const verified = findings.filter((finding) => finding.state === "found");

  const keptUntil = await getKeptUntil(links.relays, opened, { signal });
  const lines = [
    ...describeRules(opened.announcement),
    describeKeptUntil(keptUntil),
    ...findings.flatMap((finding, at) => [
      "",
      ...(findings.length > 1 ? [`Result ${at + 1} of ${findings.length}`] : []),
      ...describeFinding(context, opened, finding, options),
    ]),
    ...describeTableMatches(findings),
  ];

  try {
    requireResults(opened, verified, options);
  } catch (error) {
    // With --json, the error is the one line of output.
    if (!output.json) output.result({}, lines);
    throw error;
  }

  for (const { certificate, checked } of verified) await writeRequestedFiles(certificate, checked, options);
  const results = findings.map((finding) =>
    finding.state === "found"
      ? {
          state: "found",
          ...toCheckJson(finding.certificate, finding.checked, options),
          matchesTable: finding.matchesTable,
        }
      : finding,
  );
  output.result({ verdict: "accepted", announcement: toRulesJson(opened.announcement), keptUntil, results }, lines);
  requireGreen(
    "accepted",
    findings.some((finding) => finding.state !== "found" || finding.checked.caveats.length > 0),
  );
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

/** A recount has other data, so the reader's table only has to yield that of one result. */
async function checkResults(context: Context, opened: OpenedLink, options: CheckOptions): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const result of opened.results) findings.push(await checkResult(context, opened, result, options));

  const { table, ...withoutTable } = options;
  const verdicts = findings.map((finding) => (finding.state === "found" ? finding.checked.verdict : undefined));
  if (table === undefined || !verdicts.includes("accepted")) return findings;

  for (const [at, result] of opened.results.entries()) {
    const finding =
      verdicts[at] === "refused" ? await checkResult(context, opened, result, withoutTable) : findings[at];
    if (finding?.state === "found") findings[at] = { ...finding, matchesTable: verdicts[at] === "accepted" };
  }
  return findings;
}

function describeTableMatches(findings: readonly Finding[]): readonly string[] {
  const numbers = findings.flatMap((finding, at) => (finding.state === "found" && finding.matchesTable ? at + 1 : []));
  if (numbers.length === 0 || findings.length === 1) return [];

  const others = numbers.length < findings.length ? " It confirms no other, so their verdicts are without it." : "";
  return ["", `Your table yields the data of result ${numbers.join(" and ")} of ${findings.length}.${others}`];
}

async function checkResult(
  context: Context,
  opened: OpenedLink,
  result: LinkResult,
  options: CheckOptions,
): Promise<Finding> {
  if (result.state !== "found") return { state: result.state };

  const { chainId, market, rpc } = context.network().network;
  const { notBefore, ...required } = parseRequirements(options);
  const checked = await checkLinkResult(opened, result, {
    ...getCheckSettings(context, options, chainId),
    accepts: { chainId, market, ...required },
    notBefore,
    rpc,
  }).catch(rethrowAsUsage);
  return { state: "found", certificate: result.certificate, checked };
}

function describeFinding(
  context: Context,
  { announcement }: OpenedLink,
  finding: Finding,
  options: CheckOptions,
): readonly string[] {
  if (finding.state !== "found") return [linkWording.states[finding.state]];

  const { certificate, checked } = finding;
  if (checked.verdict !== "accepted") return [checked.sentence];

  const summary = summarizeResult(announcement.program.sha256, certificate.result);
  // A Merkle root is shown below, with its leaf.
  const isRoot = summarize(checked.program, certificate.result)?.leaf !== undefined;
  const headline = summary === undefined || isRoot ? [] : [quoteLines(oneLine(summary.headline)), ""];
  return [...headline, ...describeCheck(context, certificate, checked, options)];
}

function requireResults({ results, lockedAt }: OpenedLink, verified: readonly Verified[], options: CheckOptions): void {
  if (results.length === 0) {
    const lock = lockedAt === undefined ? "" : ` Its list was locked at ${new Date(lockedAt * 1_000).toISOString()}.`;
    throw new RetryableError("LINK_PENDING", `This link has no result yet.${lock} Check it again later.`);
  }

  // A refusal is final, so it outranks a result that couldn't be checked.
  const refused = verified.filter(({ checked }) => checked.verdict === "refused");
  for (const { checked } of [...refused, ...verified]) requireAccepted(checked, options);
  if (verified.length > 0) return;

  throw results.some(({ state }) => state === "missing")
    ? new RetryableError("LINK_NOT_FOUND", linkWording.states.missing)
    : new FatalError("CERTIFICATE_REFUSED", linkWording.states.foreign);
}

function usage(message: string): FatalError {
  return new FatalError("USAGE_CERTIFICATE", message);
}
