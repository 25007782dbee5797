import { FatalError } from "@quorate/core";
import { findDataProviderSettings } from "../data-provider/settings.ts";
import type { Context } from "../framework/context.ts";
import { hasProvider } from "../provider/settings.ts";
import { isLocal } from "../state/config.ts";

/**
 * A state folder has one trust list and one agent. In a shared one, a testnet's founders could read real jobs' data.
 *
 * @throws FatalError `USAGE_NETWORK` if a new network would share them with another market.
 */
export function requireOwnStateFolder({ home, config }: Pick<Context, "home" | "config">, name: string): void {
  if (Object.hasOwn(config.networks, name)) return;

  const hasAgent = hasProvider(home) || findDataProviderSettings(home) !== undefined;
  const [other] = Object.entries(config.networks).find(([, network]) => hasAgent || !isLocal(network)) ?? [];
  if (other === undefined) return;

  throw new FatalError(
    "USAGE_NETWORK",
    `${home} has your network "${other}", and markets in one state folder share their trusted providers and agents. ` +
      "Give this one its own, with --home FOLDER or QUORATE_HOME.",
  );
}
