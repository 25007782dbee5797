import { FatalError } from "@quorate/core";
import type { Membership } from "../market/directory/apply-news.ts";
import { followMarket, type Market } from "../market/directory/follow-market.ts";
import { findNetwork } from "./find-network.ts";
import { findJoined } from "./joined-market.ts";
import { joinByLink } from "./linked-market.ts";
import { openDirectoryStore } from "./store/directory-store.ts";
import { resolveTrust, type Trust } from "./trust.ts";
import { connectDirectory, type Wallet } from "./wallet.ts";

export type { Market };

type MarketOptions = Parameters<typeof openDirectoryStore>[0] & {
  readonly network: string | object;
  readonly wallet: Wallet;
  readonly rpc?: string | readonly string[] | undefined;
  readonly trust?: Trust | undefined;
  warn(message: string): void;
};

/**
 * Finds a market, and the state folder that has it. It follows the market's directory, if there is one.
 *
 * @throws FatalError `CONFIG_NO_RELAY`; what `findNetwork`, `joinByLink` and `resolveTrust` throw.
 */
export async function findMarket(options: MarketOptions): Promise<{ readonly market: Market; readonly home: string }> {
  const { network: source, warn } = options;
  const rpc = options.rpc === undefined ? undefined : [options.rpc].flat();
  const text = typeof source === "string" || source instanceof URL ? String(source) : "";

  if (/^\s*https?:\/\//i.test(text)) {
    const store = openDirectoryStore(options);
    const joined = await joinByLink(text, { ...options, rpc: rpc ?? [], store });
    const member = { ...joined, ...resolveTrust(options.trust, joined) };
    return { market: await follow(options.wallet, { readMembership: () => member, store, warn }), home: options.home };
  }

  const found = findNetwork(source, options.home);
  const network = { ...found.network, ...(rpc && { rpc }) };
  if (network.relays.length === 0)
    throw new FatalError(
      "CONFIG_NO_RELAY",
      "The network has no relay, and jobs need one. Add its URL to the network's relays.",
    );

  const home = found.folder ?? options.home;
  const trust = resolveTrust(options.trust, found);
  const joined = found.folder === undefined ? undefined : findJoined(home, text);
  if (joined === undefined) return { market: { network, trustPolicy: trust.trustPolicy }, home };

  const readMembership = trackFolder(home, text, { ...joined, ...trust, network });
  const store = openDirectoryStore({ ...options, home });
  return { market: await follow(options.wallet, { readMembership, store, warn }), home };
}

async function follow(wallet: Wallet, options: Omit<Parameters<typeof followMarket>[0], "client">): Promise<Market> {
  const { network } = options.readMembership();
  const client = { ...(await connectDirectory(network, wallet)), chainId: network.chainId, market: network.market };

  const market = await followMarket({ ...options, client });
  await market.refresh();
  return market;
}

/** Rereads a state folder at each call, for as long as the name stands for the same market. */
function trackFolder(home: string, name: string, first: Membership): () => Membership {
  const { chainId, market, rpc } = first.network;
  let member = first;
  return () => {
    const joined = findJoined(home, name);
    const found = joined && findNetwork(name, home);
    if (found?.network.chainId !== chainId || found.network.market !== market) return member;

    const trust = first.founders === "ignore" ? {} : resolveTrust(undefined, found);
    member = { ...member, ...joined, ...trust, network: { ...found.network, rpc } };
    return member;
  };
}
