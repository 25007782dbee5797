// The first block of a rewards link. It has no free text, which could lend a stranger's contract a project's name.
import { FatalError, type MarketDomain } from "@quorate/core";
import { type Address, getAddress } from "viem";
import * as z from "zod";
import { addressSchema } from "../../common/schemas.ts";

/** Everything that a rewards link fixes. */
export type RewardAnnouncement = MarketDomain & {
  readonly distributor: Address;
  /** The account whose records say where the lists are. It can't change what they pay. */
  readonly publisher: Address;
};

const TYPE = "quorate-rewards";

const announcementSchema = z.strictObject({
  type: z.literal(TYPE),
  version: z.literal(1),
  chainId: z.int().min(1),
  market: addressSchema,
  distributor: addressSchema,
  publisher: addressSchema,
});

/** The same announcement always gives the same JSON. */
export function encodeRewardAnnouncement(announcement: RewardAnnouncement): unknown {
  return { type: TYPE, version: 1, ...normalize(announcement) };
}

/** Whether a link's content is meant as a rewards link, even if it's invalid. */
export function isRewardAnnouncement(json: unknown): boolean {
  return z.object({ type: z.literal(TYPE) }).safeParse(json).success;
}

/**
 * Parses an untrusted announcement.
 *
 * @throws FatalError `LINK_INVALID`
 */
export function parseRewardAnnouncement(json: unknown): RewardAnnouncement {
  const { data } = announcementSchema.safeParse(json);
  if (data !== undefined) return normalize(data);

  throw new FatalError(
    "LINK_INVALID",
    isRewardAnnouncement(json)
      ? "This rewards link is invalid, or needs a newer version of Quorate. Update, or ask the sender."
      : "This link isn't for rewards. Use the link that was made for the distributor.",
  );
}

function normalize({ chainId, market, distributor, publisher }: RewardAnnouncement): RewardAnnouncement {
  return {
    chainId,
    market: getAddress(market),
    distributor: getAddress(distributor),
    publisher: getAddress(publisher),
  };
}
