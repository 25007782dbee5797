import type { PublicClient } from "viem";
import { readRollupFee } from "./rollup-fees.ts";

type Reader = Pick<PublicClient, "getCode" | "getGasPrice" | "readContract">;

/** A typical settlement. */
const SETTLEMENT = { bytes: 1_800n, gas: 200_000n };

/**
 * Reads what a unit of gas costs in wei, with its share of a rollup's L1 data fee. Use it for every price, reserve and
 * top-up: on a rollup, `eth_gasPrice` alone can be a small part of the cost.
 *
 * @param size The transactions to price. Default: a typical settlement.
 */
export async function readGasPrice(
  node: Reader,
  size: { readonly bytes: bigint; readonly gas: bigint } = SETTLEMENT,
): Promise<bigint> {
  const [execution, dataFee = 0n] = await Promise.all([node.getGasPrice(), readRollupFee(node, size)]);
  return execution + (dataFee + size.gas - 1n) / size.gas;
}
