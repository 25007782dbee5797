import { FatalError } from "@quorate/core";
import { connectRelays } from "@quorate/sdk/internal";
import type { RelayClient } from "@quorate/wire";
import type { Context } from "../framework/context.ts";

/**
 * Creates a relay client for the selected network.
 *
 * @throws FatalError `CONFIG_NO_RELAY`
 */
export function getRelayClient(context: Pick<Context, "network" | "logger" | "reader">): RelayClient {
  requireRelays(context);
  return connectRelays(context.network().network, context.logger, context.reader);
}

/**
 * Checks that the selected network has a relay.
 *
 * @throws FatalError `CONFIG_NO_RELAY`
 */
export function requireRelays(context: Pick<Context, "network">): void {
  const { name, network } = context.network();
  if (network.relays.length === 0) {
    throw new FatalError(
      "CONFIG_NO_RELAY",
      `Network "${name}" has no relay. Add one: quorate network add ${name} --relay URL.`,
    );
  }
}
