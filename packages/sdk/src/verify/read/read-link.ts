import {
  cidOfRawHash,
  FatalError,
  isQuorateError,
  jobIdOf,
  type MarketDomain,
  RetryableError,
} from "@quorate/core/internal";
import { parseLinkBlock, type RelayClient } from "@quorate/wire/internal";
import { type Hex, isAddressEqual, sha256 } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { readCommitment, readDrawCount } from "../../chain/draws/registry.ts";
import { type ResultRecord, readResultRecords } from "../../chain/result-registry.ts";
import { isDraw, type LinkAnnouncement, parseAnnouncement } from "../parse/announcement.ts";
import { type Certificate, parseCertificate } from "../parse/certificate.ts";
import { unpackContents } from "../parse/certificate-link.ts";
import type { Link } from "../parse/link.ts";
import { type LinkBlocks, type LinkSource, listBlocks } from "../parse/link-blocks.ts";
import {
  isRewardAnnouncement,
  parseRewardAnnouncement,
  type RewardAnnouncement,
} from "../parse/reward-announcement.ts";
import { unseal } from "../parse/seal.ts";

/** The reader's own market and servers. A link never chooses them. */
export type LinkClient = { readonly client: MarketClient; readonly relays: RelayClient };

/**
 * One result that the organizer has recorded under the link's name.
 *
 * - `missing`: no server that answered has it. `isCertain` if they all answered.
 * - `foreign`: it belongs to another link with the same name, or can't be read.
 */
export type LinkResult = ResultRecord &
  (
    | { readonly state: "found"; readonly block: Uint8Array; readonly certificate: Certificate; readonly jobId: Hex }
    | { readonly state: "missing"; readonly isCertain: boolean }
    | { readonly state: "foreign" }
  );

/** What a link shows right now. */
export type OpenedLink = {
  readonly link: Link;
  readonly announcement: LinkAnnouncement;
  /** The announcement as servers hold it. */
  readonly block: Uint8Array;
  /** In the order of the chain, so the same for every reader. They aren't verified yet: see `checkLink`. */
  readonly results: readonly LinkResult[];
  /** When the organizer locked a draw's list under this name, in Unix seconds. */
  readonly lockedAt?: number | undefined;
  /** How many other draws the organizer has locked. Only for a draw. */
  readonly otherDraws?: number | undefined;
  /** What that lock committed to. */
  readonly lockDigest?: Hex | undefined;
};

type Call = { readonly signal?: AbortSignal | undefined };

/**
 * Fetches a link's announcement, and the results that the chain lists for it.
 *
 * @throws RetryableError `LINK_NOT_FOUND`; FatalError `LINK_INVALID`; the errors of a chain read.
 */
export async function openLink(
  context: { readonly client: MarketClient; readonly relays?: RelayClient | undefined },
  source: LinkSource,
  call: Call = {},
): Promise<OpenedLink> {
  const { client, relays } = context;
  const { announcement, block } = await fetchAnnouncement(relays, source, call);
  requireMarket(announcement, client);

  const { requester, name, program } = announcement;
  const [records, lock] = await Promise.all([
    readResultRecords(client.public, announcement, client.agreement),
    isDraw(program) ? readCommitment(client.public, requester, { name }, client.agreement) : undefined,
  ]);

  const results = await Promise.all(records.map((record) => fetchResult(relays, source, record, call)));
  const link = { hash: source.hash, key: source.key };
  const drawCount =
    lock?.drawCount ?? (isDraw(program) ? (await readDrawCount(client.public, requester)) + 1 : undefined);
  const otherDraws = drawCount && drawCount - 1;
  return { link, announcement, block, results, otherDraws, lockedAt: lock?.committedAt, lockDigest: lock?.digest };
}

/**
 * Fetches and decrypts an announcement, without asking the chain.
 *
 * @throws RetryableError `LINK_NOT_FOUND`; FatalError `LINK_INVALID`
 */
export async function fetchAnnouncement(
  relays: RelayClient | undefined,
  source: LinkSource,
  call: Call = {},
): Promise<Pick<OpenedLink, "announcement" | "block">> {
  const { json, block } = await fetchLinkContent(relays, source, call);
  if (isRewardAnnouncement(json)) throw notAJob(parseRewardAnnouncement(json));
  return { announcement: parseAnnouncement(json), block };
}

/**
 * Fetches and decrypts the first block of any kind of link. Its JSON is untrusted.
 *
 * @throws RetryableError `LINK_NOT_FOUND`; FatalError `LINK_INVALID`
 */
export async function fetchLinkContent(
  relays: RelayClient | undefined,
  source: LinkSource,
  call: Call = {},
): Promise<{ readonly json: unknown; readonly block: Uint8Array }> {
  const block = await fetchBlock(relays, source, source.hash, call);
  if (typeof block === "string") {
    throw new RetryableError(
      "LINK_NOT_FOUND",
      "None of this market's servers that answered has this link. It may have expired, been removed, or belong to " +
        "another market. Anyone with its file can put it back.",
    );
  }

  const header = parseLinkBlock(block);
  const json = header?.kind === "announcement" ? await unseal(header.sealed, source.key) : undefined;
  if (json === undefined)
    throw new FatalError("LINK_INVALID", "This link is incomplete or damaged. Ask the sender for the whole link.");

  return { json, block };
}

/**
 * A result that only a silent server has could be the very one that the organizer is about to pay for or record.
 *
 * @throws RetryableError `LINK_NOT_FOUND`
 */
export function requireKnownResults({ results }: OpenedLink): void {
  if (results.every((result) => result.state !== "missing" || result.isCertain)) return;
  throw new RetryableError(
    "LINK_NOT_FOUND",
    "The link has a result that can't be fetched, because a server isn't answering. It could be this same result, so " +
      "nothing more was paid. Try again, or use the link's file.",
  );
}

/** Until when the servers keep all of a link, in Unix seconds. Undefined if they lack a part, or don't say. */
export async function getKeptUntil(
  relays: RelayClient,
  opened: LinkBlocks,
  call: Call = {},
): Promise<number | undefined> {
  const cids = listBlocks(opened).map((block) => cidOfRawHash(sha256(block)));
  const expiries = await Promise.all(cids.map((cid) => relays.getBlockExpiry?.(cid, call)));
  return expiries.includes(undefined) ? undefined : Math.min(...(expiries as number[]));
}

async function fetchResult(
  relays: RelayClient | undefined,
  source: LinkSource,
  record: ResultRecord,
  call: Call,
): Promise<LinkResult> {
  const block = await fetchBlock(relays, source, record.hash, call);
  if (typeof block === "string") return { ...record, state: "missing", isCertain: block === "absent" };

  const header = parseLinkBlock(block);
  const isOwn = header?.kind === "result" && header.announcement === source.hash;
  const certificate = isOwn ? readCertificate(await unseal(header.sealed, source.key)) : undefined;
  if (certificate === undefined) return { ...record, state: "foreign" };

  return { ...record, state: "found", block, certificate, jobId: jobIdOf(certificate.request, certificate) };
}

function readCertificate(json: unknown): Certificate | undefined {
  try {
    return parseCertificate(JSON.stringify(unpackContents(json)));
  } catch {
    return undefined;
  }
}

/** Takes a block from those at hand, or from a server. It's `unknown` if a server that may have it didn't answer. */
export async function fetchBlock(
  relays: RelayClient | undefined,
  { blocks = [] }: LinkSource,
  hash: Hex,
  { signal }: Call,
): Promise<Uint8Array | "absent" | "unknown"> {
  const atHand = blocks.find((block) => sha256(block) === hash);
  if (atHand !== undefined || relays === undefined) return atHand ?? "unknown";

  try {
    return await relays.getBlock(cidOfRawHash(hash), { signal });
  } catch (error) {
    signal?.throwIfAborted();
    if (!isQuorateError(error)) throw error;
    return error.code === "BLOCK_NOT_FOUND" ? "absent" : "unknown";
  }
}

function notAJob({ distributor }: RewardAnnouncement): FatalError {
  return new FatalError(
    "LINK_INVALID",
    `This link is for claiming rewards from the contract ${distributor}, and announces no job. Open it in a browser ` +
      "to claim your amount, download the list, or renew the link.",
    { docsPath: "use/links.md#reward-links" },
  );
}

/** @throws FatalError `LINK_INVALID` if a link is for another market than the reader's. */
export function requireMarket({ chainId, market }: MarketDomain, own: MarketDomain): void {
  if (chainId === own.chainId && isAddressEqual(market, own.market)) return;
  throw new FatalError(
    "LINK_INVALID",
    `This link is for market ${market} on chain ${chainId}, and you're on another one. If you trust it, choose its network.`,
  );
}
