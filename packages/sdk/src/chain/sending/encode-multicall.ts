import { type Address, encodeFunctionData, parseAbi } from "viem";
import type { EncodedCall } from "./types.ts";

const multicallAbi = parseAbi(["function multicall(bytes[] data) returns (bytes[] results)"]);

/** Combines calls to one market into one atomic transaction. */
export function encodeMulticall(market: Address, calls: readonly EncodedCall[]): EncodedCall {
  const data = encodeFunctionData({
    abi: multicallAbi,
    functionName: "multicall",
    args: [calls.map((call) => call.data)],
  });
  return { to: market, data, value: 0n };
}
