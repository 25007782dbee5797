import { quorumReadWith, withTimeout } from "@quorate/chain/internal";
import { type Client, concatHex, createClient, type Hex, pad, toEventSelector, toHex } from "viem";
import { ANSWERED_EVENT } from "./internal/abi.ts";
import { queryOfReceipt, type Receipt } from "./receipt.ts";
import type { TransactionState } from "./verdict.ts";

const TIMEOUT_MS = 10_000;

/**
 * Checks that a receipt's `transaction` carried its answer. The proof doesn't cover that member, so anyone can edit
 * it. Endpoints prune old transactions, and a made-up hash looks like a pruned one, so neither refuses a receipt.
 *
 * @param agreement How many of the client's endpoints must confirm it.
 * @returns Undefined for a receipt without a transaction.
 * @throws The signal's reason.
 */
export async function checkTransaction(
  client: Client,
  receipt: Receipt,
  agreement: number,
  signal: AbortSignal,
): Promise<TransactionState | undefined> {
  const { transaction } = receipt;
  if (transaction === undefined) return undefined;

  try {
    const { value, sure } = await withTimeout(TIMEOUT_MS, signal, () =>
      quorumReadWith(client, createClient, (reader) => hasAnswer(reader, receipt, transaction), { agreement }),
    );
    return value && sure ? "confirmed" : "unchecked";
  } catch {
    signal.throwIfAborted();
    return "unchecked";
  }
}

/** It reads the block's logs, because endpoints can't agree on a transaction receipt: each adds fields of its own. */
async function hasAnswer(client: Client, receipt: Receipt, hash: Hex): Promise<boolean> {
  const { market, provider, cipher, nullifier } = receipt;
  const block = (await client.request({ method: "eth_getTransactionByHash", params: [hash] }))?.blockNumber;
  if (!block) return false;

  const topics = [toEventSelector(ANSWERED_EVENT), null, pad(provider)];
  const logs = await client.request({
    method: "eth_getLogs",
    params: [{ address: market, topics, fromBlock: block, toBlock: block }],
  });
  const answer = concatHex([queryOfReceipt(receipt), cipher, nullifier].map((word) => toHex(word, { size: 32 })));
  return logs.some(({ transactionHash, data }) => transactionHash === hash && data === answer);
}
