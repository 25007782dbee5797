// A proxy that applies a real chain's transaction rules to a local chain.
import type { ChainProfile } from "@quorate/chain/internal";
import type { AskNode } from "@quorate/testkit";
import { type Hex, parseTransaction } from "viem";

/** Gas that data costs on chains that charge for it, on top of what execution takes. */
const DATA_GAS = 40_000n;
/** What a transfer costs by execution alone. */
const TRANSFER_GAS = 21_000n;

/**
 * Wraps a local RPC endpoint so that it rejects what the real chain would: tips below the minimum, and gas that doesn't
 * cover data.
 */
export function withChainRules(rpc: string, { name, leastTipGwei }: ChainProfile): AskNode {
  const leastTip = BigInt(leastTipGwei) * 10n ** 9n;
  const dataGas = name.startsWith("arbitrum") ? DATA_GAS : 0n;
  const ask: AskNode = async (method, params) => {
    const response = await fetch(rpc, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
    });
    const { result, error } = (await response.json()) as { readonly result: unknown; readonly error?: object };
    if (error !== undefined) throw error;
    return result;
  };
  const more = async (amount: bigint, method: string, params: readonly unknown[]): Promise<Hex> =>
    `0x${(BigInt((await ask(method, params)) as Hex) + amount).toString(16)}`;
  return async (method, params) => {
    if (method === "eth_maxPriorityFeePerGas" || method === "eth_gasPrice") return await more(leastTip, method, params);
    if (method === "eth_estimateGas") return await more(dataGas, method, params);
    if (method === "eth_sendRawTransaction") {
      const { gas = 0n, maxPriorityFeePerGas: tip = 0n } = parseTransaction(params[0] as Hex);
      if (gas < TRANSFER_GAS + dataGas) throw { code: -32_000, message: "intrinsic gas too low" };
      if (tip < leastTip)
        throw {
          code: -32_000,
          message: `transaction gas price below minimum: gas tip cap ${tip}, minimum needed ${leastTip}`,
        };
    }
    return await ask(method, params);
  };
}
