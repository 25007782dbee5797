import type { Clock, Logger, MarketDomain } from "@quorate/core/internal";
import type { Call, RateLimiter } from "@quorate/service/internal";
import { type Profile, relayError } from "@quorate/wire/internal";
import type { BlockStore } from "../blocks.ts";
import type { RelayConfig } from "../config.ts";
import type { MessageStore } from "../messages.ts";
import type { RelayMetrics } from "../metrics.ts";
import type { ProfileStore } from "../profiles.ts";
import type { Streams } from "../streams.ts";
import type { Trust } from "../trust.ts";
import type { QuotaUsage, Writer } from "../usage.ts";

/** State shared by a relay's routes. */
export type RelayContext = {
  readonly config: RelayConfig;
  readonly version: string;
  readonly messages: MessageStore;
  readonly profiles: ProfileStore;
  readonly blocks: BlockStore;
  readonly streams: Streams;
  readonly metrics: RelayMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns a pseudonym for the request's network. IP addresses are never stored. */
  getSource(req: Call): string;
  /** Bytes that each source may still read. */
  readonly readBytes: RateLimiter;
  readonly trust: Trust;
  readonly confirmAgent: (profile: Profile, market: MarketDomain) => Promise<boolean>;
  readUsage(writer: Writer): Promise<QuotaUsage>;
  /** Whether other processes use the same data. */
  readonly isShared: boolean;
  /** In configuration order. */
  readonly markets: readonly MarketDomain[];
};

/**
 * Charges bytes to the caller's read limit.
 *
 * @throws RetryableError `RATE_LIMITED` if the source has used up this minute's limit.
 */
export function spendRead(req: Call, bytes: number, { readBytes, getSource: sourceOf }: RelayContext): void {
  if (readBytes.spend(sourceOf(req), bytes)) return;
  throw relayError("RATE_LIMITED", `Your address read ${readBytes.most} bytes within a minute. Slow down.`);
}
