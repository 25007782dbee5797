import { askNodes } from "@quorate/chain";
import { pause } from "@quorate/core";
import { DRAW_LATER, drawSource } from "@quorate/programs";
import type { Hex } from "viem";
import type { ReadErrorType } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { findReceipt } from "../internal/find-receipt.ts";
import { read } from "../internal/read.ts";

/** Parameters of {@link readDraw}. */
export type ReadDrawParameters = {
  /** Transaction that fixed the draw. */
  readonly note: Hex;
  /** Blocks until the one that decides counts, itself included. Default 1. */
  readonly confirmations?: number;
  /** Ends the wait. */
  readonly signal?: AbortSignal;
  /** Told the block that decides while it's waited for; undefined while no block has the transaction. */
  readonly onWait?: (block: bigint | undefined) => void;
};

/** What {@link readDraw} returns. */
export type ReadDrawReturnType = {
  readonly number: Hex;
  /** Where it comes from, as programs and checks read it. */
  readonly source: string;
  /** Block whose hash the number is. */
  readonly block: bigint;
};

/** What {@link readDraw} throws. */
export type ReadDrawErrorType = ReadErrorType;

/**
 * Waits for the block that decides a draw, and reads its number.
 *
 * @deprecated Use `drawSeed`.
 * @param client Market client.
 * @param parameters What {@link fixDraw} sent, and how long to wait.
 * @throws A {@link ReadDrawErrorType}.
 */
export async function readDraw(
  client: MarketClient,
  { note, confirmations = 1, signal, onWait }: ReadDrawParameters,
): Promise<ReadDrawReturnType> {
  const { public: node, chainId, agreement } = client;
  for (;;) {
    signal?.throwIfAborted();
    // Looked up each time: a reorganization may have moved it.
    const fixedAt = (await findReceipt(client, note))?.blockNumber;
    const block = fixedAt === undefined ? undefined : fixedAt + DRAW_LATER;
    const head = await read(node.getBlockNumber({ cacheTime: 0 }));
    if (block !== undefined && head + 1n >= block + BigInt(confirmations)) {
      const { value } = await read(
        askNodes(
          node,
          (reader) => reader.getBlock({ blockNumber: block }),
          agreement === undefined ? {} : { agreement },
        ),
      );
      return { number: value.hash, source: drawSource({ chainId, block, note }), block };
    }
    onWait?.(block);
    await pause(node.pollingInterval, signal);
  }
}
