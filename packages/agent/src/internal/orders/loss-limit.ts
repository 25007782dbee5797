import { type Address, RetryableError } from "@quorate/core/internal";
import type { OrderState } from "@quorate/sdk/orders";
import { isAddressEqual } from "viem";
import type { Policy } from "../config/policy.ts";
import { getKeeperLimits } from "./judge-order.ts";

/** An order in which the keeper may have a stake. */
export type StakedOrder = {
  readonly jobOrders: Address;
  readonly token: Address;
  /** The order's state on chain, if its latest job is this keeper's. */
  ownJob?: OrderState | undefined;
};

/** What the keeper has locked in a token, in base units. */
export function sumStakes(orders: readonly StakedOrder[], token: Address): bigint {
  const inToken = orders.filter((order) => isAddressEqual(order.token, token));
  return inToken.reduce((sum, { ownJob }) => sum + (ownJob?.stake ?? 0n), 0n);
}

/**
 * A stake that outlasts its job is in the hands of whoever knows the result. Only version 1 of the contract has those.
 *
 * @param jobOrders Counts only this contract, since a stake that one withholds doesn't stop the other's orders.
 */
export function sumWithheldStakes(orders: readonly StakedOrder[], token: Address, jobOrders?: Address): bigint {
  const settled = orders.filter(({ ownJob }) => ownJob?.status !== "running");
  const counted = settled.filter((order) => jobOrders === undefined || isAddressEqual(order.jobOrders, jobOrders));
  return sumStakes(counted, token);
}

/**
 * @param total What the keeper could lose in a day if it takes the next step, in base units.
 * @throws RetryableError `KEEPER_LOSS_LIMIT`
 */
export function requireWithinLossLimit(policy: Policy, token: Address, total: bigint): void {
  const limit = getKeeperLimits(policy, token)?.maxDailyLoss ?? 0n;
  if (total <= limit) return;

  throw new RetryableError(
    "KEEPER_LOSS_LIMIT",
    `With this job, the keeper could lose ${total} base units of ${token} in a day, and the limit is ${limit}. ` +
      "Nothing was staked. To risk more, raise maxDailyLoss in the policy.",
  );
}
