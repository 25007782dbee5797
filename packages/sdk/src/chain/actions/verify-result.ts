import { jobMarketAbi } from "@quorate/abi";
import { checkOptions } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link verifyResult}. */
export type VerifyResultParameters = {
  readonly jobId: Hex;
  /** 32 bytes: `deriveResultKey(packageKey, jobId)`. */
  readonly resultKey: Hex;
  /** The bytes that the program returned. */
  readonly result: Hex;
};

/** Return type of {@link verifyResult}. */
export type VerifyResultReturnType = boolean;

/**
 * Asks the market whether these bytes are the accepted result of a successful job.
 *
 * Warning: this reveals the key and the result to the RPC endpoint. `fetchResult` compares them locally instead.
 */
export async function verifyResult(
  client: MarketClient,
  parameters: VerifyResultParameters,
): Promise<VerifyResultReturnType> {
  checkOptions("verifyResult", parameters, { jobId: true, resultKey: true, result: true });
  const { jobId, resultKey, result } = parameters;
  return read(
    client.public.readContract({
      address: client.market,
      abi: jobMarketAbi,
      functionName: "verifyResult",
      args: [jobId, resultKey, result],
    }),
  );
}
