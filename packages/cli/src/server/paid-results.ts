// Lets a relay ask the chain which links have a paid result.
import type { MarketDomain } from "@quorate/core";
import { isPaidResult } from "@quorate/sdk/internal/links";
import type { PublicClient } from "viem";
import { type Context, reloadContext } from "../framework/context.ts";

/** Asks the saved networks of the relay's markets. It connects on first use, so a relay starts without its chain. */
export function createPaidResultCheck(
  context: Context,
  markets: readonly MarketDomain[],
): (block: Uint8Array) => Promise<boolean> {
  const clients = new Map<string, PublicClient>();
  const networks = markets.flatMap((domain) => {
    const [name] = Object.entries(context.config.networks).find(([, saved]) => isSameMarket(saved, domain)) ?? [];
    return name === undefined ? [] : [{ name, domain }];
  });

  return async (block) => {
    for (const { name, domain } of networks) {
      // A context would remember a failed connection, so each attempt gets its own.
      const client = clients.get(name) ?? (await reloadContext(context, { network: name }).publicClient());
      clients.set(name, client);
      if (await isPaidResult(client, [domain], block)) return true;
    }
    return false;
  };
}

function isSameMarket(a: MarketDomain, b: MarketDomain): boolean {
  return a.chainId === b.chainId && a.market.toLowerCase() === b.market.toLowerCase();
}
