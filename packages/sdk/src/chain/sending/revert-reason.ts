import { FatalError, type QuorateError } from "@quorate/core";
import type { Address, TransactionReceipt } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { getRevertData, toContractError } from "../errors/errors.ts";
import type { CallOrCreation } from "./types.ts";

/** Finds out why a mined transaction reverted, by replaying the call on the state before its block. */
export async function findRevertReason(
  client: MarketClient,
  receipt: TransactionReceipt,
  call: CallOrCreation | undefined,
  from: Address | undefined,
): Promise<QuorateError> {
  const hash = receipt.transactionHash;
  if (call !== undefined && from !== undefined) {
    for (const blockNumber of [receipt.blockNumber, receipt.blockNumber - 1n]) {
      try {
        await client.public.call({ account: from, ...call, blockNumber });
      } catch (cause) {
        if (getRevertData(cause) !== undefined) return toContractError(cause, { hash });
      }
    }
  }
  return new FatalError(
    "TRANSACTION_REVERTED",
    `Transaction ${hash} was reverted, and the RPC endpoint didn't say why. You only paid for gas. ` +
      "Read the job's state and try again.",
    { details: { hash } },
  );
}
