import { FatalError } from "@quorate/core";
import { type NetworkFile, parseNetworkFile } from "@quorate/sdk/internal";
import {
  type Listing,
  readIsHandedOver,
  readListing,
  readRoster,
  type VotedRoster,
} from "@quorate/sdk/internal/directory";
import type { Context } from "../framework/context.ts";

/** What a vote would change. */
export type Base = {
  readonly listing: Listing;
  readonly roster: VotedRoster;
  readonly network: NetworkFile;
  readonly isHandedOver: boolean;
};

/**
 * Reads the chain itself, since a saved copy may be behind. The contract refuses a vote on a false base.
 *
 * @throws FatalError `USAGE_NETWORK` if the market isn't listed.
 */
export async function readBase(context: Context): Promise<Base> {
  const client = await context.reader();
  const { value: listing } = await readListing(client);
  if (listing === undefined)
    throw new FatalError(
      "USAGE_NETWORK",
      "This market isn't listed on its chain, so nobody votes. Its launcher can list it with: quorate network adopt",
    );

  const [roster, isHandedOver] = await Promise.all([readRoster(client, listing.rosterId), readIsHandedOver(client)]);
  return { listing, roster, isHandedOver, network: parseNetworkFile(listing.network) };
}
