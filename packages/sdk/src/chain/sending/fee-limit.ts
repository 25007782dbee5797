import { chainOf, formatGasMoney } from "@quorate/chain/internal";
import { RetryableError } from "@quorate/core";
import { formatGwei, parseGwei } from "viem";
import type { MarketClient } from "../clients/market-client.ts";

/** The default maximum fee per gas, in wei. It matches the agents' default policy. */
const MAX_FEE_PER_GAS = 200_000_000_000n;

/**
 * On an unknown chain, a suggested tip up to this many wei is accepted. A higher one must be below the rest of the fee.
 */
const REASONABLE_TIP = 2_000_000_000n;

/** The advice of every error that the limit causes. */
export const RAISE_FEE_LIMIT =
  "To raise the limit, pass `maxFeePerGas` in wei to `connect` or your client, or run: quorate network add NAME --max-fee GWEI.";

/** The maximum fee per gas that a client signs, in wei. */
export function getFeeLimit({ maxFeePerGas, chainId }: Pick<MarketClient, "maxFeePerGas" | "chainId">): bigint {
  const chain = chainOf(chainId);
  return maxFeePerGas ?? (chain === undefined ? MAX_FEE_PER_GAS : parseGwei(String(chain.maxFeeGwei)));
}

/** The highest suggested tip that is accepted without question, in wei. Some chains have a minimum tip. */
export function getReasonableTip({ chainId }: Pick<MarketClient, "chainId">): bigint {
  const chain = chainOf(chainId);
  return chain === undefined ? REASONABLE_TIP : parseGwei(String(chain.modestTipGwei));
}

/** The chain's minimum tip in wei, if it's known. */
export function getMinTip({ chainId }: Pick<MarketClient, "chainId">): bigint {
  return parseGwei(String(chainOf(chainId)?.leastTipGwei ?? 0));
}

/** The fees of a transaction that is about to be signed, in wei per gas. */
export type PlannedFees = {
  readonly gas: bigint;
  readonly maxFeePerGas?: bigint | undefined;
  readonly maxPriorityFeePerGas?: bigint | undefined;
  /** On chains without a base fee. */
  readonly gasPrice?: bigint | undefined;
};

/**
 * Checks the RPC endpoint's suggested fees against the client's limit, and lowers an excessive tip.
 *
 * @returns The fees to sign.
 * @throws RetryableError `FEE_ABOVE_LIMIT`, before anything is signed.
 */
export function limitFees<Planned extends PlannedFees>(client: MarketClient, planned: Planned): Planned {
  const { gas, maxFeePerGas, maxPriorityFeePerGas: suggested = 0n, gasPrice } = planned;
  const maxBaseFee = (maxFeePerGas ?? 0n) - suggested;

  const reasonableTip = getReasonableTip(client);
  const maxTip = maxBaseFee > reasonableTip ? maxBaseFee : reasonableTip;
  const minTip = getMinTip(client);
  let tip = suggested > maxTip ? maxTip : suggested;
  // An endpoint may suggest less than its own minimum.
  if (tip < minTip) tip = minTip;

  const limit = getFeeLimit(client);
  const max = gasPrice ?? maxBaseFee + tip;
  if (max > limit) {
    throw new RetryableError(
      "FEE_ABOVE_LIMIT",
      `The RPC endpoint asks for ${formatGwei(max)} gwei per unit of gas, ` +
        `up to ${formatGasMoney(client.chainId, max * gas)} for this transaction. ` +
        `Your limit is ${formatGwei(limit)} gwei. This transaction wasn't signed. ` +
        `Try again when gas is cheaper, or with another endpoint. ${RAISE_FEE_LIMIT}`,
      { details: { maxFeePerGas: max.toString(), limit: limit.toString(), gas: gas.toString() } },
    );
  }

  return gasPrice === undefined ? { ...planned, maxFeePerGas: max, maxPriorityFeePerGas: tip } : planned;
}
