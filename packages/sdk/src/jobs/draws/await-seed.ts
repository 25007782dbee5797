import { getChainTimeouts, quorumRead } from "@quorate/chain/internal";
import { pause, RetryableError } from "@quorate/core/internal";
import type { DrawId, SeedSource } from "@quorate/programs/internal";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { type Beacon, getRoundFrom, getRoundTime } from "../../chain/draws/beacons.ts";
import { findConfirmedBlock } from "../../chain/reading/confirmed-block.ts";
import { findBlockByTime } from "../../chain/reading/find-block-by-time.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { read } from "../../chain/reading/read.ts";
import type { DrawOptions } from "./draw-options.ts";
import { fetchRound } from "./fetch-round.ts";

/** A seed in hex with `0x`, and where it comes from. */
export type Seed = { readonly seed: string; readonly source: SeedSource };

/**
 * Waits for the first round at or after a time.
 *
 * @throws RetryableError `BEACON_UNREACHABLE` when the round is overdue.
 */
export async function awaitRound(
  { public: publicClient, chainId }: MarketClient,
  { id, beacon, seedTime }: { readonly id: DrawId; readonly beacon: Beacon; readonly seedTime: number },
  options: DrawOptions & { readonly beaconRelays: readonly string[] },
): Promise<Seed> {
  const { beaconRelays, signal, timeoutMs = getChainTimeouts(chainId).receiptMs, onProgress } = options;
  const round = getRoundFrom(beacon, seedTime);

  let dueSince: number | undefined;
  for (;;) {
    // A quiet chain makes no blocks, so its time alone may never get there.
    const now = Math.max(Number((await read(publicClient.getBlock())).timestamp), Math.floor(Date.now() / 1_000));
    const secondsLeft = Math.max(0, getRoundTime(beacon, round) - now);

    if (secondsLeft === 0) {
      dueSince ??= Date.now();
      const found = await fetchRound(beacon, round, beaconRelays, signal);
      if (found !== undefined)
        return { seed: `0x${found.seed}`, source: { id, beacon: beacon.name, round, signature: found.signature } };

      if (Date.now() - dueSince >= timeoutMs) {
        throw new RetryableError(
          "BEACON_UNREACHABLE",
          `No relay has round ${round} of ${beacon.name} yet. ` +
            "Your list stays locked, and you haven't paid for a job. Try again later: the same round decides.",
          { docsPath: "use/programs.md#seed-sources" },
        );
      }
    }

    onProgress?.({ step: "waiting", source: beacon.name, secondsLeft });
    await pause(publicClient.pollingInterval, signal);
  }
}

/** Waits for the first block at or after a time, and for its confirmations. */
export async function awaitBlock(
  client: MarketClient,
  { id, seedTime }: { readonly id: DrawId; readonly seedTime: number },
  { confirmations = 1, signal, onProgress }: DrawOptions,
): Promise<Seed> {
  const { public: publicClient, agreement = 2 } = client;
  for (;;) {
    const head = await getBlockHead(client);
    const late = await findBlockByTime(publicClient, seedTime, await findConfirmedBlock(client, confirmations, head));
    if (late !== undefined) {
      const { value } = await read(
        quorumRead(publicClient, (reader) => reader.getBlock({ blockNumber: late }), { agreement }),
      );
      return { seed: value.hash, source: { id, block: late } };
    }

    onProgress?.({ step: "waiting", source: "block", secondsLeft: Math.max(0, seedTime - Number(head.timestamp)) });
    await pause(publicClient.pollingInterval, signal);
  }
}
