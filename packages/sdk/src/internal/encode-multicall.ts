import { type Address, encodeFunctionData, parseAbi } from "viem";
import type { EncodedCall } from "../actions/types.ts";

const multicallAbi = parseAbi(["function multicall(bytes[] data) returns (bytes[] results)"]);

/**
 * Calls of one market in one transaction: all happen or none.
 *
 * @param market Contract that all of them go to.
 * @param calls Encoded calls.
 */
export function encodeMulticall(market: Address, calls: readonly EncodedCall[]): EncodedCall {
  const data = encodeFunctionData({
    abi: multicallAbi,
    functionName: "multicall",
    args: [calls.map((call) => call.data)],
  });
  return { to: market, data, value: 0n };
}
