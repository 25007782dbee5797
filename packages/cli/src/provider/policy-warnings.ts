import type { Policy } from "@quorate/agent/internal";
import type { Address } from "@quorate/core/internal";
import type { Context } from "../framework/context.ts";
import { isLocal, type Network } from "../state/config.ts";
import { findPanelWarning } from "./panel.ts";

/** Warns of settings that are valid, but don't fit the network. */
export function warnOfPolicy(context: Context, policy: Policy, provider: Address): void {
  const { network } = context.network();
  const warnings = [findFinalityWarning(policy, network), findPanelWarning(policy, network, provider)];
  for (const warning of warnings) if (warning !== undefined) context.output.warn(warning);
}

/** A policy that was written for one RPC endpoint keeps its setting when more are added. */
export function findFinalityWarning({ finality }: Pick<Policy, "finality">, network: Network): string | undefined {
  const { size } = new Set(network.rpc);
  if (finality.endpoints > 1 || size < 2 || network.agreement === 1 || isLocal(network)) return undefined;

  return (
    `Any one of your ${size} RPC endpoints can make your agent reveal its vote early. ` +
    "Set finality.endpoints to 2 in provider/policy.json, and restart the agent."
  );
}
