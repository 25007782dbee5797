import type { Policy } from "@quorate/agent";
import { isLocal, type Network } from "../state/config.ts";

/** A policy that was written for one RPC endpoint keeps its setting when more are added. */
export function findFinalityWarning({ finality }: Pick<Policy, "finality">, network: Network): string | undefined {
  const { size } = new Set(network.rpc);
  if (finality.endpoints > 1 || size < 2 || network.agreement === 1 || isLocal(network)) return undefined;

  return (
    `Any one of your ${size} RPC endpoints can make your agent reveal its vote early. ` +
    "Set finality.endpoints to 2 in provider/policy.json, and restart the agent."
  );
}
