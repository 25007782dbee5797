import type { BeaconName } from "@quorate/programs/internal";

/** The progress of a draw. */
export type DrawProgress =
  /** The chain had no registry yet, and this account deployed it. */
  | { readonly step: "deployed" }
  /** The commitment is on chain. `isNew` is false if it was there before. */
  | { readonly step: "committed"; readonly isNew: boolean; readonly source: BeaconName | "block" }
  /** The draw is locked by a plain transaction, without the registry, and a block decides. */
  | { readonly step: "noted"; readonly isNew: boolean }
  /** The seed isn't out yet. */
  | { readonly step: "waiting"; readonly source: BeaconName | "block"; readonly secondsLeft: number };

/** How a draw gets its seed. */
export type DrawOptions = {
  /**
   * Default: the beacon. If none of its relays answers, a block decides a draw without a name, or on a local chain. An
   * existing commitment keeps its source.
   */
  readonly seedFrom?: "beacon" | "block" | undefined;
  /**
   * Base URLs of beacon relays. Default: drand's public ones, and none on a local chain, where the market's relays
   * serve a test beacon.
   */
  readonly beaconRelays?: readonly string[] | undefined;
  /** Blocks to wait for, after the commitment and after a block that decides, that block included. Default 1. */
  readonly confirmations?: number | undefined;
  /** How long to wait for a receipt, and for a round that is overdue, milliseconds. Default: at least 180,000. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait. What is locked stays locked, and the next call continues. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: DrawProgress) => void) | undefined;
};
