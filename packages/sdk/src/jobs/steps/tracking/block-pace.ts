import { getPollIntervalMs } from "@quorate/chain/internal";
import type { BlockHead } from "../../../chain/reading/head.ts";

const SAMPLES = 2;

/** A shorter gap between blocks may be a hiccup of a fast chain. */
const SLOW_BLOCK_MS = 6_000;

/** Notices that a chain's blocks are slow, where no preset says so. */
export class BlockPace {
  #last: (BlockHead & { readonly seenAt: number }) | undefined;
  #gapsMs: readonly number[] = [];

  /** @param seenAt Local time in milliseconds. */
  observe({ number, timestamp }: BlockHead, seenAt: number): void {
    const last = this.#last;
    if (number === last?.number) return;
    this.#last = { number, timestamp, seenAt };
    if (last === undefined) return;

    // Both clocks must agree, because a test chain's can jump.
    const elapsedMs = Math.min((timestamp - last.timestamp) * 1_000, seenAt - last.seenAt);
    this.#gapsMs = [...this.#gapsMs, elapsedMs / (number - last.number)].slice(-SAMPLES);
  }

  /** The polling interval that a preset would have for this pace. Zero unless blocks are slow. */
  getMinIntervalMs(): number {
    const blockMs = this.#gapsMs.length < SAMPLES ? 0 : Math.min(...this.#gapsMs);
    return blockMs < SLOW_BLOCK_MS ? 0 : getPollIntervalMs({ blockMs });
  }
}
