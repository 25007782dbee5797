import type { PublicClient } from "viem";
import { readRollupFee } from "./rollup-fees.ts";

type Reader = Pick<PublicClient, "getCode" | "getGasPrice" | "readContract">;
type TransactionSize = { readonly bytes: bigint; readonly gas: bigint };

/** A typical settlement. */
const SETTLEMENT: TransactionSize = { bytes: 1_800n, gas: 200_000n };

/** Data fees follow L1's blocks, and reading them takes several calls. */
const CACHE_MS = 30_000;

const dataFees = /* @__PURE__ */ new WeakMap<Reader, { readonly perGas: bigint; readonly expiresAt: number }>();

/**
 * Reads what a unit of gas costs in wei, with its share of a rollup's L1 data fee. Use it for every price, reserve and
 * top-up: on a rollup, `eth_gasPrice` alone can be a small part of the cost.
 *
 * @param size The transactions to price. Default: a typical settlement.
 */
export async function readGasPrice(node: Reader, size?: TransactionSize): Promise<bigint> {
  const [execution, data] = await Promise.all([node.getGasPrice(), readDataFeePerGas(node, size)]);
  return execution + data;
}

/** The data fee's part of {@link readGasPrice}, which a transaction's fee cap doesn't limit. Zero outside rollups. */
export async function readDataFeePerGas(node: Reader, size: TransactionSize = SETTLEMENT): Promise<bigint> {
  const cached = size === SETTLEMENT ? dataFees.get(node) : undefined;
  if (cached !== undefined && performance.now() < cached.expiresAt) return cached.perGas;

  const fee = await readRollupFee(node, size);
  const perGas = ((fee ?? 0n) + size.gas - 1n) / size.gas;

  // A chain that isn't a rollup needn't be asked again.
  const expiresAt = fee === undefined ? Number.POSITIVE_INFINITY : performance.now() + CACHE_MS;
  if (size === SETTLEMENT) dataFees.set(node, { perGas, expiresAt });
  return perGas;
}
