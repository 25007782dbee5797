import { quorumRead } from "@quorate/chain/internal";
import { pause } from "@quorate/core/internal";
import { DRAW_LATER, drawSource } from "@quorate/programs/internal";
import type { Hex } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { findConfirmedBlock } from "../../chain/reading/confirmed-block.ts";
import { read } from "../../chain/reading/read.ts";
import { findReceipt } from "../../chain/sending/find-receipt.ts";

/** Parameters of {@link readDraw}. */
export type ReadDrawParameters = {
  /** The transaction that locked the draw. */
  readonly note: Hex;
  /** Confirmations to wait for on the deciding block, including that block. Default 1. */
  readonly confirmations?: number;
  /** Stops waiting. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called with the deciding block's number while waiting for it, or with undefined while the transaction is pending.
   */
  readonly onWait?: (block: bigint | undefined) => void;
};

/** Return type of {@link readDraw}. */
export type ReadDrawReturnType = {
  readonly number: Hex;
  /** The seed's source, in the format that programs and checkers read. */
  readonly source: string;
  /** The block whose hash is the seed. */
  readonly block: bigint;
};

/** Waits for the block that decides a draw, and reads its seed. */
export async function readDraw(
  client: MarketClient,
  { note, confirmations = 1, signal, onWait }: ReadDrawParameters,
): Promise<ReadDrawReturnType> {
  const { public: publicClient, chainId, agreement } = client;
  for (;;) {
    signal?.throwIfAborted();
    // Look it up each time, because a reorg may have moved it.
    const fixedAt = (await findReceipt(client, note))?.blockNumber;
    const block = fixedAt === undefined ? undefined : fixedAt + DRAW_LATER;
    const confirmed = await findConfirmedBlock(client, confirmations);
    if (block !== undefined && confirmed >= block) {
      const { value } = await read(
        quorumRead(
          publicClient,
          (reader) => reader.getBlock({ blockNumber: block }),
          agreement === undefined ? {} : { agreement },
        ),
      );
      return { number: value.hash, source: drawSource({ chainId, block, note }), block };
    }
    onWait?.(block);
    await pause(publicClient.pollingInterval, signal);
  }
}
