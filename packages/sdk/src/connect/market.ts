import { FatalError } from "@quorate/core";
import type { Network } from "../network.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import { findNetwork } from "./find-network.ts";
import { resolveTrust, type Trust } from "./trust.ts";

/** What a connection knows about its market. */
export type Market = {
  readonly network: Network;
  readonly trustPolicy: TrustPolicy;
  /** Updates both. Every call that starts work calls it first. */
  refresh?(signal?: AbortSignal): Promise<void>;
};

type MarketOptions = {
  readonly network: string | object;
  readonly rpc?: string | readonly string[] | undefined;
  readonly trust?: Trust | undefined;
};

/**
 * Finds a market, and the state folder that has it.
 *
 * @throws FatalError `CONFIG_NO_RELAY`; what `findNetwork` and `resolveTrust` throw.
 */
export function findMarket(options: MarketOptions, home: string): { readonly market: Market; readonly home: string } {
  const found = findNetwork(options.network, home);
  const network = options.rpc === undefined ? found.network : { ...found.network, rpc: [options.rpc].flat() };
  if (network.relays.length === 0)
    throw new FatalError(
      "CONFIG_NO_RELAY",
      "The network has no relay, and jobs need one. Add its URL to the network's relays.",
    );

  return { market: { network, trustPolicy: resolveTrust(options.trust, found) }, home: found.folder ?? home };
}
