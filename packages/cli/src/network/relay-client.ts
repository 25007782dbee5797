import { FatalError, systemClock } from "@quorate/core";
import { createRelayClient, type RelayClient } from "@quorate/wire";
import type { Context } from "../framework/context.ts";

/**
 * Creates a relay client for the selected network.
 *
 * @throws FatalError `CONFIG_NO_RELAY`
 */
export function getRelayClient(context: Pick<Context, "network" | "logger">): RelayClient {
  const { name, network } = context.network();
  if (network.relays.length === 0) {
    throw new FatalError(
      "CONFIG_NO_RELAY",
      `Network "${name}" has no relay. Add one: quorate network add ${name} --relay URL.`,
    );
  }
  return createRelayClient({
    urls: network.relays,
    domain: { chainId: network.chainId, market: network.market },
    clock: systemClock,
    logger: context.logger,
  });
}
