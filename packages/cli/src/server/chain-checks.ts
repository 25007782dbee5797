// Lets a relay ask the chain which links have a paid result, and which agents speak for a contract account.
import type { MarketDomain } from "@quorate/core";
import type { StartRelayOptions } from "@quorate/relay";
import type { MarketClient } from "@quorate/sdk";
import { confirmAgents } from "@quorate/sdk/internal";
import { isPaidResult } from "@quorate/sdk/internal/links";
import { type Context, reloadContext } from "../framework/context.ts";

/** Asks the saved networks of the relay's markets. It connects on first use, so a relay starts without its chain. */
export function createChainChecks(
  context: Context,
  markets: readonly MarketDomain[],
): Pick<StartRelayOptions, "isPaidResult" | "confirmAgent"> {
  const clients = new Map<string, MarketClient>();
  const networks = markets.flatMap((domain) => {
    const [name] = Object.entries(context.config.networks).find(([, saved]) => isSameMarket(saved, domain)) ?? [];
    return name === undefined ? [] : [{ name, domain }];
  });

  const connect = async (name: string): Promise<MarketClient> => {
    // A context would remember a failed connection, so each attempt gets its own.
    const client = clients.get(name) ?? (await reloadContext(context, { network: name }).reader());
    clients.set(name, client);
    return client;
  };

  return {
    async isPaidResult(block) {
      for (const { name, domain } of networks)
        if (await isPaidResult((await connect(name)).public, [domain], block)) return true;
      return false;
    },
    async confirmAgent(profile, market) {
      const network = networks.find(({ domain }) => isSameMarket(domain, market));
      return network !== undefined && (await confirmAgents(await connect(network.name), [profile])).length > 0;
    },
  };
}

function isSameMarket(a: MarketDomain, b: MarketDomain): boolean {
  return a.chainId === b.chainId && a.market.toLowerCase() === b.market.toLowerCase();
}
