// Reads a rewards link: the contract names the roots, and the registry their lists. See docs/protocol/keys.md (Links).
import { ZERO_ADDRESS } from "@quorate/core/internal";
import { type Reward, rewardOf } from "@quorate/programs";
import { parseLinkBlock } from "@quorate/wire/internal";
import type { Address, Hex } from "viem";
import * as z from "zod";
import { type ResultRecord, readResultRecords } from "../chain/result-registry.ts";
import type { Link } from "../verify/parse/link.ts";
import type { LinkSource } from "../verify/parse/link-blocks.ts";
import { parseRewardAnnouncement, type RewardAnnouncement } from "../verify/parse/reward-announcement.ts";
import { unseal } from "../verify/parse/seal.ts";
import { fetchBlock, fetchLinkContent, type LinkClient, requireMarket } from "../verify/read/read-link.ts";
import { type DistributorState, readDistributor } from "./rewards/read-distributor.ts";

/** The input of `reward-root`, for the standard tree. */
export type RewardList = {
  /** A table with the columns `account` and `amount`. */
  readonly text: string;
  /** The program's setting of that name. */
  readonly decimals: number;
};

/**
 * What a link has for one root.
 *
 * - `found`: a list that gives this very root.
 * - `missing`: none. `isRecorded` if the publisher has recorded one that no server gave, and `isCertain` if they all
 *   answered.
 */
export type LinkedList = { readonly root: Hex } & (
  | (ResultRecord & { readonly state: "found"; readonly block: Uint8Array; readonly list: RewardList })
  | { readonly state: "missing"; readonly isRecorded: boolean; readonly isCertain: boolean }
);

/** What a rewards link shows right now. */
export type OpenedRewardLink = {
  readonly link: Link;
  readonly announcement: RewardAnnouncement;
  /** The announcement as servers hold it. */
  readonly block: Uint8Array;
  readonly contract: DistributorState;
  /** For the root that counts, if there is one. */
  readonly active: LinkedList | undefined;
  /** For the proposed root, if there is one. */
  readonly proposed: LinkedList | undefined;
};

type Call = { readonly signal?: AbortSignal | undefined };

/** This many rows fit in a block, and a phone can hash them. */
export const MAX_LIST_ROWS = 20_000;
const MAX_LIST_LENGTH = 3_000_000;

const listSchema = z.strictObject({ text: z.string(), decimals: z.int().min(0).max(77) }).refine(isListBounded);

/**
 * Fetches a rewards link, its contract's state, and the lists of that contract's roots.
 *
 * @param call Lists in its `earlier` state of this link aren't fetched and hashed again.
 * @throws RetryableError `LINK_NOT_FOUND`; FatalError `LINK_INVALID`, `REWARD_DISTRIBUTOR_MISSING`; the errors of a
 *   chain read.
 */
export async function openRewardLink(
  context: LinkClient,
  source: LinkSource,
  call: Call & { readonly earlier?: OpenedRewardLink | undefined } = {},
): Promise<OpenedRewardLink> {
  const { json, block } = await fetchLinkContent(context.relays, source, call);
  const announcement = parseRewardAnnouncement(json);
  requireMarket(announcement, context.client);

  const contract = await readDistributor(context.client, announcement.distributor);
  const findList = async (root: Hex | undefined): Promise<LinkedList | undefined> => {
    if (root === undefined) return undefined;
    const known = [call.earlier?.active, call.earlier?.proposed].find((each) => each?.root === root);
    if (known?.state === "found") return known;
    return await fetchList(context, source, { publisher: announcement.publisher, root }, call);
  };

  const [active, proposed] = await Promise.all([findList(contract.root), findList(contract.proposal?.root)]);
  return { link: { hash: source.hash, key: source.key }, announcement, block, contract, active, proposed };
}

/** Finds the first list that the publisher has recorded for a root, and that really gives it. */
export async function fetchList(
  { client, relays }: LinkClient,
  source: LinkSource,
  { publisher, root }: { readonly publisher: Address; readonly root: Hex },
  call: Call = {},
): Promise<LinkedList> {
  const name = getListName(source, root);
  const records = await readResultRecords(client.public, { requester: publisher, name }, client.agreement);

  const failures = new Set<"absent" | "unknown">();
  for (const record of records) {
    const block = await fetchBlock(relays, source, record.hash, call);
    if (typeof block === "string") {
      failures.add(block);
      continue;
    }

    const list = await readList(source, block, root);
    if (list !== undefined) return { ...record, root, state: "found", block, list };
  }
  return { root, state: "missing", isRecorded: failures.size > 0, isCertain: !failures.has("unknown") };
}

/** The name under which a root's list is recorded. It's longer than an announcement's name can be. */
export function getListName({ hash }: Link, root: Hex): string {
  return `rewards ${hash} ${root}`;
}

/**
 * Computes a list's root, and an account's amount and proof.
 *
 * @throws Error naming the line, if `reward-root` rejects the list.
 */
export function findReward({ text, decimals }: RewardList, account: Address = ZERO_ADDRESS): Promise<Reward> {
  return rewardOf(text, account, [`decimals=${decimals}`]);
}

/** Whether readers take a list of this size. A small block could otherwise keep their page busy for minutes. */
export function isListBounded({ text }: RewardList): boolean {
  if (text.length > MAX_LIST_LENGTH) return false;
  const lines = text.split(/[\r\n]+/).filter((line) => line.trim() !== "");
  return lines.length <= MAX_LIST_ROWS + 1;
}

async function readList(link: Link, block: Uint8Array, root: Hex): Promise<RewardList | undefined> {
  const header = parseLinkBlock(block);
  if (header?.kind !== "result" || header.announcement !== link.hash) return undefined;

  const { data: list } = listSchema.safeParse(await unseal(header.sealed, link.key));
  const reward = list && (await findReward(list).catch(() => undefined));
  return reward?.root === root ? list : undefined;
}
