import { addressSetting, FatalError, type Hex, type MarketDomain } from "@quorate/core/internal";
import { line, MAX_MESSAGE_LIFETIME_S } from "@quorate/wire/internal";
import { type Address, getAddress } from "viem";
import * as z from "zod";

/** What a relay grants. Counts are of live things: what has expired no longer counts. */
export type RelayLimits = {
  /** Messages stored in all topics. */
  readonly messages: number;
  /** Total size of those messages, as JSON. */
  readonly messageBytes: number;
  /** Job requests stored. Requirements of on-chain requests have a separate pool of the same size. */
  readonly requests: number;
  /** Offers per job. */
  readonly offersPerTopic: number;
  /** Messages of each other kind per job. */
  readonly othersPerTopic: number;
  /** Messages per sender. */
  readonly messagesPerSender: number;
  /** Total size of one sender's messages. */
  readonly bytesPerSender: number;
  /** Messages of one kind per sender and job. */
  readonly perSenderAndTopic: number;
  /** Job requests per sender, and as many requirements of on-chain requests. */
  readonly requestsPerSender: number;
  /** Maximum lifetime of a message, in seconds. */
  readonly messageLifetimeS: number;
  /** Provider profiles stored. */
  readonly profiles: number;
  /** Total size of all blocks, except those of links. */
  readonly blockBytes: number;
  /** How long a job's block is kept after its last upload, in seconds. */
  readonly blockLifetimeS: number;
  /** Total size of the announcement links without a paid result. Those with one get as much again. */
  readonly linkBytes: number;
  /** Uploads held in memory at once. */
  readonly concurrentUploads: number;
  /** Percentage of each total that one source may fill. Its share shrinks as others use more. */
  readonly sourceShare: number;
  /**
   * Percentage of each total that senders outside `trustedSenders` may fill together, if that list isn't empty.
   * Senders named in a profile or a job may exceed it.
   */
  readonly strangerShare: number;
  /** Concurrent long polls and event streams. */
  readonly streams: number;
  /** Concurrent long polls and event streams per source. */
  readonly streamsPerSource: number;
  /** Maximum lifetime of an event stream, in seconds. Clients reconnect with their last event ID. */
  readonly streamLifetimeS: number;
  /** Concurrent connections. */
  readonly connections: number;
  /** Concurrent connections per source. Ignored behind a proxy. */
  readonly connectionsPerSource: number;
  /** Messages and profiles that one source may post per minute. */
  readonly writesPerMinute: number;
  /** Blocks that one source may upload per minute. */
  readonly uploadsPerMinute: number;
  /** Reads per source and minute. */
  readonly readsPerMinute: number;
  /** Bytes of messages and blocks that one source may read per minute. */
  readonly readBytesPerMinute: number;
};

/** Limits of a relay that its operator did not tune: fit for one small machine. */
export const defaultLimits: RelayLimits = {
  messages: 200_000,
  messageBytes: 512 * 1024 ** 2,
  requests: 20_000,
  offersPerTopic: 256,
  othersPerTopic: 128,
  messagesPerSender: 2_000,
  bytesPerSender: 16 * 1024 ** 2,
  perSenderAndTopic: 16,
  requestsPerSender: 1_000,
  messageLifetimeS: MAX_MESSAGE_LIFETIME_S,
  profiles: 10_000,
  blockBytes: 10 * 1024 ** 3,
  blockLifetimeS: 30 * 86_400,
  linkBytes: 512 * 1024 ** 2,
  concurrentUploads: 32,
  sourceShare: 25,
  strangerShare: 50,
  streams: 2_000,
  streamsPerSource: 128,
  streamLifetimeS: 3_600,
  connections: 4_096,
  connectionsPerSource: 512,
  writesPerMinute: 1_200,
  uploadsPerMinute: 600,
  readsPerMinute: 6_000,
  readBytesPerMinute: 1024 ** 3,
};

/** The limits that are higher for trusted senders. */
type TrustedLimits = {
  /** Messages stored in all topics, everybody's included. */
  readonly messages: number;
  /** Total size of those messages, as JSON. */
  readonly messageBytes: number;
  /** Messages per trusted sender. */
  readonly messagesPerSender: number;
  /** Total size of one trusted sender's messages. */
  readonly bytesPerSender: number;
  /** Job requests per trusted sender. */
  readonly requestsPerSender: number;
  /** Total size of all blocks, everybody's included. */
  readonly blockBytes: number;
};

/** 10,000 small jobs a day with five seats each stay below the 80% at which a relay warns, even beside strangers. */
const defaultTrustedLimits: TrustedLimits = {
  messages: 1_000_000,
  messageBytes: 2 * 1024 ** 3,
  messagesPerSender: 250_000,
  bytesPerSender: 256 * 1024 ** 2,
  requestsPerSender: 10_000,
  blockBytes: 40 * 1024 ** 3,
};

/** Settings of a relay. */
export type RelayConfig = {
  /** Address to listen on. */
  readonly host: string;
  /** Port to listen on. 0 picks a free one. */
  readonly port: number;
  /** Folder for the database and the blocks. Created if it's missing. */
  readonly dataDir: string;
  /** Name shown to clients. */
  readonly name: string;
  /** Markets whose messages are accepted. */
  readonly markets: readonly MarketDomain[];
  /** Number of reverse proxies in front, and so of trusted entries in `X-Forwarded-For`. */
  readonly trustProxy: number;
  /** Accounts to trust besides those that the market has admitted. A provider's agents are trusted with it. */
  readonly trustedSenders: readonly Address[];
  /** The hashes of announcement links that this relay neither serves nor accepts, with their results. */
  readonly removedLinks: readonly Hex[];
  /** Quotas and rate limits. Whatever has expired no longer counts. A source is a client's IP address. */
  readonly limits: RelayLimits;
  /** Higher quotas for trusted senders. If you set one of these only in `limits`, that value applies to them too. */
  readonly trustedLimits: TrustedLimits;
};

/** Settings as an operator writes them; everything but `dataDir` and `markets` has a default. */
export type RelayConfigInput = Partial<Omit<RelayConfig, "limits" | "trustedLimits">> &
  Pick<RelayConfig, "dataDir" | "markets"> & {
    readonly limits?: Partial<RelayLimits> | undefined;
    readonly trustedLimits?: Partial<TrustedLimits> | undefined;
  };

const address = addressSetting.transform((text) => getAddress(text));

const linkHash = z
  .string()
  .regex(/^0x[0-9a-f]{64}$/, "Expected a link's hash, as `quorate relay remove-link` adds it")
  .transform((text) => text as Hex);

const count = z.int().min(1).max(Number.MAX_SAFE_INTEGER);
const percent = z.int().min(1).max(100);

const toOptionalCounts = (defaults: object): Record<string, z.ZodOptional<typeof count>> =>
  Object.fromEntries(Object.keys(defaults).map((name) => [name, count.optional()]));

const limitsSchema = z.strictObject({
  ...toOptionalCounts(defaultLimits),
  sourceShare: percent.optional(),
  strangerShare: percent.optional(),
  messageLifetimeS: count.max(MAX_MESSAGE_LIFETIME_S).optional(),
});

/** Fills in the limits that the operator left out. One that they stated holds for trusted senders too. */
function resolveLimits(
  stated: Partial<RelayLimits> = {},
  statedForTrusted: Partial<TrustedLimits> = {},
): Pick<RelayConfig, "limits" | "trustedLimits"> {
  const trustedLimits = { ...defaultTrustedLimits };
  for (const name of Object.keys(trustedLimits) as (keyof TrustedLimits)[])
    trustedLimits[name] = statedForTrusted[name] ?? stated[name] ?? trustedLimits[name];
  return { limits: { ...defaultLimits, ...stated }, trustedLimits };
}

/** Schema of a relay's settings: checks what an operator wrote and fills in defaults. */
export const relayConfigSchema: z.ZodType<RelayConfig, unknown> = z
  .strictObject({
    host: z.string().min(1).max(255).default("127.0.0.1"),
    port: z.int().min(0).max(65_535).default(7_400),
    dataDir: z.string().min(1),
    name: line(80).default("quorate-relay"),
    markets: z
      .array(z.strictObject({ chainId: count, market: address }))
      .min(1)
      .max(16),
    trustProxy: z.int().min(0).max(8).default(0),
    trustedSenders: z.array(address).max(10_000).default([]),
    removedLinks: z.array(linkHash).max(10_000).default([]),
    limits: limitsSchema.optional().meta({ default: defaultLimits }),
    trustedLimits: z
      .strictObject(toOptionalCounts(defaultTrustedLimits))
      .optional()
      .meta({ default: defaultTrustedLimits }),
  })
  .transform((given) => ({ ...given, ...resolveLimits(given.limits as Partial<RelayLimits>, given.trustedLimits) }));

/**
 * Validates a relay's settings and applies defaults.
 *
 * @throws FatalError `RELAY_CONFIG_INVALID`, listing every invalid setting.
 */
export function parseRelayConfig(input: unknown): RelayConfig {
  const parsed = relayConfigSchema.safeParse(input);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.join(".") || "config"}: ${message}`).join("; ");
  throw new FatalError("RELAY_CONFIG_INVALID", `The settings of the relay cannot be used: ${issues}.`, {
    docsPath: "operate/servers.md#run-a-relay",
  });
}
