import { chainOf, formatGasMoney } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import { formatGwei, parseGwei } from "viem";
import type { MarketClient } from "../client.ts";

/** Highest fee per unit of gas that is signed unless the client says otherwise, wei: that of the agents' policy. */
const MAX_FEE_PER_GAS = 200_000_000_000n;

/** A tip up to here is taken as the node suggests it on a chain that isn't known, wei; a higher one only while it is below the rest of the fee. */
const MODEST_TIP = 2_000_000_000n;

/**
 * Highest fee per unit of gas that a client signs, wei.
 *
 * @param client - market client
 */
export function feeLimitOf({ maxFeePerGas, chainId }: Pick<MarketClient, "maxFeePerGas" | "chainId">): bigint {
  const chain = chainOf(chainId);
  return maxFeePerGas ?? (chain === undefined ? MAX_FEE_PER_GAS : parseGwei(String(chain.maxFeeGwei)));
}

/**
 * A tip up to here is taken as the node suggests it, wei; on some chains nodes take none below a floor.
 *
 * @param client - market client
 */
export function modestTipOf({ chainId }: Pick<MarketClient, "chainId">): bigint {
  const chain = chainOf(chainId);
  return chain === undefined ? MODEST_TIP : parseGwei(String(chain.modestTipGwei));
}

/**
 * The lowest tip that nodes of the chain take, wei, as far as it is known.
 *
 * @param client - market client
 */
export function leastTipOf({ chainId }: Pick<MarketClient, "chainId">): bigint {
  return parseGwei(String(chainOf(chainId)?.leastTipGwei ?? 0));
}

/** Fees of a transaction that is about to be signed, wei per unit of gas. */
export type PlannedFees = {
  readonly gas: bigint;
  readonly maxFeePerGas?: bigint | undefined;
  readonly maxPriorityFeePerGas?: bigint | undefined;
  /** On chains without a base fee. */
  readonly gasPrice?: bigint | undefined;
};

/**
 * Holds what a node says that gas costs against what the client pays at most. A tip out of proportion is lowered.
 *
 * @param client - market client
 * @param planned - as the node suggests
 * @returns the fees to sign
 * @throws FEE_ABOVE_LIMIT before anything is signed
 */
export function limitFees<Planned extends PlannedFees>(client: MarketClient, planned: Planned): Planned {
  const limit = feeLimitOf(client);
  const modest = modestTipOf(client);
  const { gas, maxFeePerGas, maxPriorityFeePerGas: suggested = 0n, gasPrice } = planned;
  const rest = (maxFeePerGas ?? 0n) - suggested;
  const ceiling = rest > modest ? rest : modest;
  const least = leastTipOf(client);
  let tip = suggested > ceiling ? ceiling : suggested;
  // A node may suggest less than it takes.
  if (tip < least) tip = least;
  const most = gasPrice ?? rest + tip;
  if (most > limit) {
    throw new FatalError(
      "FEE_ABOVE_LIMIT",
      `The node asks for ${formatGwei(most)} gwei per unit of gas, up to ${formatGasMoney(client.chainId, most * gas)} for this transaction. Your limit is ${formatGwei(limit)} gwei. Nothing was signed. Compare with another node. If gas really costs that much, wait, or raise \`maxFeePerGas\` of the client (quorate network add NAME --max-fee GWEI).`,
      { details: { maxFeePerGas: most.toString(), limit: limit.toString(), gas: gas.toString() } },
    );
  }
  return gasPrice === undefined ? { ...planned, maxFeePerGas: most, maxPriorityFeePerGas: tip } : planned;
}
