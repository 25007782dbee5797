import { equalBytes, FatalError, type OptionNames, RetryableError, untilAborted } from "@quorate/core/internal";
import { createRelayClient, type RelayClient } from "@quorate/wire/internal";
import { limitSignal } from "../common/limit-signal.ts";
import { CHECK_OPTIONS } from "./check-certificate.ts";
import { isFailure, refused, unknown } from "./findings.ts";
import { type CertificateAccepts, validateOptions } from "./parse/accepts.ts";
import { type Certificate, getShows } from "./parse/certificate.ts";
import { parseLink } from "./parse/link.ts";
import type { LinkSource } from "./parse/link-blocks.ts";
import { isLinkFile, parseLinkFile } from "./parse/link-file.ts";
import { parseNotBefore } from "./parse/not-before.ts";
import { parseJob } from "./parse/parse-job.ts";
import { getClient, READ_TIMEOUT_MS } from "./read/read-chain.ts";
import { type OpenedLink, openLink, requireMarket } from "./read/read-link.ts";
import { rejectJob } from "./verdict/give-verdict.ts";
import type { CheckedCertificate } from "./verdict/types.ts";
import { type CheckCertificateOptions, verify } from "./verify.ts";
import { certificateWording } from "./wording/wording.ts";

/** Options of {@link checkLink}. */
export type CheckLinkOptions = Omit<CheckCertificateOptions, "accepts"> & {
  /** The market that you trust, and anything that you require besides the link's rules. */
  readonly accepts: Omit<CertificateAccepts, (typeof STATED_BY_LINK)[number]>;
  /** The URLs of your market's relays. A link never chooses them, and its file needs none. */
  readonly relays?: readonly string[] | RelayClient | undefined;
  /** Checks this certificate against the link, instead of the link's own results. */
  readonly certificate?: string | Certificate | undefined;
  /** When the link was public, as the organizer's post shows, in ISO 8601 or Unix seconds. */
  readonly notBefore?: string | number | undefined;
  /** When this device first opened the link, in Unix seconds. */
  readonly seenAt?: number | undefined;
};

/** What {@link checkLink} returns. */
export type CheckedLink = {
  /** Green: there is a result, and every one in `results` is verified. */
  readonly isVerified: boolean;
  /** The announcement, and what the chain records under it. Pass it again to skip reading that. */
  readonly link: OpenedLink;
  /**
   * A verdict for each recorded result, oldest first, or only the one for `certificate`. With several results, your
   * table only has to yield the data of one, and `matchesTable` says which.
   */
  readonly results: readonly (CheckedCertificate & { readonly matchesTable?: boolean })[];
};

const STATED_BY_LINK = ["rules", "requester", "draw", "notBefore"] as const;

const OPTIONS: OptionNames<CheckLinkOptions> = {
  ...CHECK_OPTIONS,
  relays: true,
  certificate: true,
  notBefore: true,
  seenAt: true,
};

const SHOWS = ["result", "program", "everything"];

/**
 * Verifies an announcement link's results, or one certificate, against the link's rules and the chain. An accepted
 * verdict names the account, and the time by which the link had to be public. Compare both with the organizer's post.
 *
 * @param link The link, also with other text around it, or the text of its file.
 * @throws FatalError `ACCEPTS_INVALID`, `LINK_INVALID`; RetryableError `LINK_NOT_FOUND`, `NODE_UNREACHABLE`,
 *   `NODE_REFUSED`.
 */
export async function checkLink(link: string | OpenedLink, options: CheckLinkOptions): Promise<CheckedLink> {
  validateLinkOptions(options);

  const opened = typeof link === "string" ? await readLink(link, options) : link;
  requireMarket(opened.announcement, options.accepts);

  const { certificate } = options;
  const results =
    certificate === undefined ? await checkResults(opened, options) : [await checkSaved(opened, certificate, options)];
  return { isVerified: results.length > 0 && results.every(({ isVerified }) => isVerified), link: opened, results };
}

function validateLinkOptions(options: CheckLinkOptions): void {
  validateOptions("checkLink", OPTIONS, options);
  const { accepts, notBefore = 0, seenAt = 0 } = options;
  for (const time of [notBefore, seenAt]) parseNotBefore(time);

  const stated = STATED_BY_LINK.find((name) => Reflect.get(accepts, name) !== undefined);
  if (stated === undefined) return;

  const advice = stated === "notBefore" ? "Pass it in its options" : "The link states it";
  throw new FatalError("ACCEPTS_INVALID", `checkLink doesn't take ${stated} in its accepts. ${advice}.`);
}

async function readLink(text: string, options: CheckLinkOptions): Promise<OpenedLink> {
  const { accepts, relays: given = [] } = options;
  const domain = { chainId: accepts.chainId, market: accepts.market };
  const signal = limitSignal(options.signal, READ_TIMEOUT_MS);

  const reader = getClient(options, signal);
  if (reader === undefined)
    throw new FatalError("ACCEPTS_INVALID", "Only the chain lists a link's results. Pass rpc or client.");

  const source: LinkSource = isLinkFile(text) ? parseLinkFile(text) : parseLink(text);
  const connect = (urls: readonly string[]) => (urls.length === 0 ? undefined : createRelayClient({ urls, domain }));
  const relays = "getBlock" in given ? given : connect(given);
  if (relays === undefined && source.blocks === undefined)
    throw new FatalError("ACCEPTS_INVALID", "The market's relays hold a link. Pass relays, or the link's file.");

  // A custom transport may ignore the signal.
  const opening = openLink({ client: { ...domain, public: reader }, relays }, source, { signal });
  const opened = await Promise.race([untilAborted(signal).then(() => undefined), opening]).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
  options.signal?.throwIfAborted();
  if (opened !== undefined) return opened;
  throw new RetryableError("NODE_UNREACHABLE", "The chain or the relays didn't answer in time. Try again.");
}

/** A recount has other data, so the reader's table only has to yield that of one result. */
async function checkResults(opened: OpenedLink, options: CheckLinkOptions): Promise<CheckedLink["results"]> {
  const verdicts: CheckedCertificate[] = [];
  for (const place of opened.results.keys()) verdicts.push(await checkResult(opened, place, options));

  const { table, ...accepts } = options.accepts;
  if (table === undefined || !verdicts.some(({ verdict }) => verdict === "accepted")) return verdicts;

  const results = [];
  for (const [place, checked] of verdicts.entries()) {
    const own = checked.verdict === "refused" ? await checkResult(opened, place, { ...options, accepts }) : checked;
    results.push(own.certificate === undefined ? own : { ...own, matchesTable: checked.verdict === "accepted" });
  }
  return results;
}

async function checkResult(opened: OpenedLink, place: number, options: CheckLinkOptions): Promise<CheckedCertificate> {
  const { notBefore, seenAt, wording = certificateWording } = options;
  const result = opened.results[place];
  if (result?.state === "found")
    return await verify(result.certificate, options, { ...opened, place, notBefore, seenAt });

  const failure = result?.state === "missing" ? unknown({ code: "resultMissing" }) : refused({ code: "resultForeign" });
  return rejectJob({}, "here", failure, wording);
}

/** The reader's result is checked, with the files and evidence of whichever copy of that job has more. */
async function checkSaved(
  opened: OpenedLink,
  given: string | Certificate,
  options: CheckLinkOptions,
): Promise<CheckedCertificate> {
  const { notBefore, seenAt, wording = certificateWording } = options;
  const job = await parseJob(given);
  if (isFailure(job)) return rejectJob({}, "here", job, wording);

  const copies = opened.results.filter((result) => result.state === "found").filter(({ jobId }) => jobId === job.jobId);
  const record = copies.find(({ certificate }) => certificate === given) ?? copies[0];
  const place = record === undefined ? "unrecorded" : opened.results.indexOf(record);

  const [own, linked = own] = [job.certificate, record?.certificate];
  const { package: shown } = SHOWS.indexOf(getShows(linked)) > SHOWS.indexOf(job.shows) ? linked : own;
  const { evidence, blocks } = own.evidence === undefined ? linked : own;
  const merged = { ...own, package: shown, evidence, blocks };
  const checked = await verify(merged, options, { ...opened, place, notBefore, seenAt });
  if (place === "unrecorded" || linked === own || checked.verdict !== "accepted") return checked;

  // The link has to show this result too. A copy that was recorded falsely gets its own verdict.
  const isSame = equalBytes(own.result, linked.result) && own.resultKey === linked.resultKey;
  return isSame && !isFailure(await parseJob(linked)) ? checked : await checkResult(opened, place, options);
}
