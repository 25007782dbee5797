// An open tab follows its market through the chain, so it outlives the server that it came from.
import {
  addNewerKeys,
  type Listing,
  listMissing,
  type NetworkClients,
  parseNetworkFile,
  replaceServers,
  updateListing,
} from "@quorate/sdk/internal";
import type { Address } from "viem";
import type { NetworkConfig } from "../../src/config.ts";
import { exclusively, hasStorage } from "../data/db.ts";
import { readSetting, writeSetting } from "../data/settings.ts";
import { networkKey, trustKey } from "./networks.ts";

type Providers = readonly { readonly provider: Address }[];

/**
 * Reads the market's listing, and applies it to the connection and to the visitor's trust list. While the chain can't
 * be read, the saved listing holds.
 */
export async function followMarket(configured: NetworkConfig, clients: NetworkClients): Promise<NetworkConfig> {
  const key = networkKey(configured);
  const known = await readSetting<Listing>(`listing/${key}`);

  const witnesses = known === undefined ? configured.relays : clients.network.relays;
  const options = { known, witnesses, takesUnconfirmed: true, warn: () => {} };
  const listing = await updateListing(clients.jobs, options).catch(() => known);
  if (listing === undefined) return configured;

  // One endpoint's word adds servers, and nothing else.
  if (listing.isUnconfirmed) {
    const relays = replaceServers(configured.relays, [], listing.servers);
    Object.assign(clients.network, { relays });
    return { ...configured, relays };
  }

  if (listing !== known) {
    await distrust(key, listMissing(known?.founders ?? configured.foundingProviders ?? [], listing.founders));
    await writeSetting(`listing/${key}`, listing);
  }

  const network = {
    ...addNewerKeys(configured, parseNetworkFile(listing.network)),
    relays: replaceServers(configured.relays, configured.listedServers ?? [], listing.servers),
    listedServers: listing.servers,
    foundingProviders: listing.founders,
  };
  // In place, so that jobs under way get the new relays too.
  Object.assign(clients.network, network, { members: listing.members });
  return network;
}

async function distrust(networkKey: string, removed: Providers): Promise<void> {
  if (removed.length === 0 || !(await hasStorage())) return;

  const key = trustKey(networkKey);
  await exclusively(key, async () => {
    const policy = await readSetting<{ readonly allow?: Providers }>(key);
    if (policy?.allow !== undefined) await writeSetting(key, { ...policy, allow: listMissing(policy.allow, removed) });
  });
}
