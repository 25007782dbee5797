import { type Address, FatalError } from "@quorate/core/internal";
import type { Context } from "../framework/context.ts";

/**
 * The selected network's order contract, or with `--previous` the one that it replaced.
 *
 * @throws FatalError `CONFIG_NO_JOB_ORDERS`
 */
export function requireJobOrders(context: Pick<Context, "network" | "options">): Address {
  const { name, network } = context.network();
  if ("previous" in context.options) {
    if (network.previousJobOrders !== undefined) return network.previousJobOrders;
    throw new FatalError("CONFIG_NO_JOB_ORDERS", `Network "${name}" has no previous order contract. Omit --previous.`);
  }

  if (network.jobOrders !== undefined) return network.jobOrders;
  throw new FatalError(
    "CONFIG_NO_JOB_ORDERS",
    `Network "${name}" has no order contract. Name it: quorate network add ${name} --job-orders ADDRESS.`,
  );
}
