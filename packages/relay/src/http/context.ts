import type { Address, Clock, Logger, MarketDomain } from "@quorate/core";
import type { Call, RateLimiter } from "@quorate/service";
import { relayError } from "@quorate/wire";
import type { BlockStore } from "../blocks.ts";
import type { RelayConfig } from "../config.ts";
import type { MessageStore } from "../messages.ts";
import type { RelayMetrics } from "../metrics.ts";
import type { ProfileStore } from "../profiles.ts";
import type { Streams } from "../streams.ts";

/** What the routes of a relay share. */
export type RelayContext = {
  readonly config: RelayConfig;
  readonly version: string;
  readonly messages: MessageStore;
  readonly profiles: ProfileStore;
  readonly blocks: BlockStore;
  /** Reads what other processes of this relay have stored. */
  readonly refresh: () => Promise<void>;
  readonly streams: Streams;
  readonly metrics: RelayMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Pseudonym of the network that a request came from; addresses themselves are never stored. */
  getSource(req: Call): string;
  /** Bytes that each source may still read. */
  readonly readBytes: RateLimiter;
  /** Whether the operator knows an account. */
  isTrusted(account: Address): boolean;
  /** Markets in the order of the configuration. */
  readonly markets: readonly MarketDomain[];
};

/**
 * Counts what a caller reads.
 *
 * @param req Who reads.
 * @param bytes How much.
 * @param context Budgets.
 * @throws RetryableError `RATE_LIMITED` when its source read as much as it may in a minute
 */
export function spendRead(req: Call, bytes: number, { readBytes, getSource: sourceOf }: RelayContext): void {
  if (readBytes.spend(sourceOf(req), bytes)) return;
  throw relayError("RATE_LIMITED", `Your address read ${readBytes.most} bytes within a minute. Slow down.`);
}
