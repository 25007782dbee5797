// A transaction that every endpoint accepts but that is never mined, at any fee. Its sender is stuck until it's
// canceled.
import { setTimeout as wait } from "node:timers/promises";
import type { AskNode } from "@quorate/testkit";
import { type Address, keccak256, type PublicClient, parseTransaction, recoverTransactionAddress } from "viem";

/** Time for the cancellation once the call has expired. */
const TIMEOUT_MS = 180_000;

/** Drops one transaction. */
export type Loss = {
  /** Wraps an endpoint so that it takes part in dropping the transaction. */
  before(ask: AskNode): AskNode;
  /** Drops the next transaction. */
  begin(): void;
  /** Waits until a cancellation has used its nonce. Returns the reason if none does. */
  problem(chain: PublicClient): Promise<string | undefined>;
};

export function createLoss(): Loss {
  let isBegun = false;
  let lost: { readonly address: Address; readonly nonce: number } | undefined;
  return {
    before: (ask) => async (method, params) => {
      if (!isBegun || method !== "eth_sendRawTransaction") return await ask(method, params);
      const serializedTransaction = params[0] as `0x02${string}`;
      const { nonce = 0, data } = parseTransaction(serializedTransaction);
      const address = await recoverTransactionAddress({ serializedTransaction });
      // Ignore rebroadcasts from earlier jobs.
      if (nonce >= Number(await ask("eth_getTransactionCount", [address, "pending"]))) lost ??= { address, nonce };
      const isLost = data !== undefined && address === lost?.address && nonce === lost.nonce;
      return isLost ? keccak256(serializedTransaction) : await ask(method, params);
    },
    begin() {
      isBegun = true;
    },
    async problem(chain) {
      if (lost === undefined) return "no agent sent a call";
      for (const end = performance.now() + TIMEOUT_MS; performance.now() < end; await wait(1_000))
        if ((await chain.getTransactionCount({ address: lost.address })) > lost.nonce) return undefined;
      return `the key ${lost.address} is stuck at its transaction ${lost.nonce}`;
    },
  };
}
