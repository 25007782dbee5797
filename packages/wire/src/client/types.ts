import type { Address, Clock, Hex, Logger, MarketDomain, QuorateError } from "@quorate/core/internal";
import type { Envelope, EnvelopeSigner } from "../envelope.ts";
import type { Cursor, RelayInfo } from "../pages.ts";
import type { Presence, Profile, ProfileRecord } from "../profile.ts";
import type { TermsStatement } from "../provider-terms.ts";

/** Options of `createRelayClient`. */
export type RelayClientOptions = {
  /** Base URLs, 1 to 16. Duplicates are ignored. */
  readonly urls: readonly string[];
  /** Replaces `urls` with a list that changes. Each call uses the current one, and subscriptions follow it. */
  readonly getUrls?: (() => readonly string[]) | undefined;
  /** The market whose messages to accept. All others are ignored. */
  readonly domain: MarketDomain;
  /**
   * Gets one relay's profiles that an agent signed, and returns those that the chain confirms: see `verifyAgentProfile`.
   * Without it, they're all ignored, so no contract account is listed.
   */
  readonly confirmAgents?: ((profiles: readonly Profile[]) => Promise<readonly Profile[]>) | undefined;
  /** `fetch` to use; the global one by default. */
  readonly fetch?: typeof fetch | undefined;
  readonly clock?: Clock | undefined;
  readonly logger?: Logger | undefined;
  /** Aborts all of the client's calls. */
  readonly signal?: AbortSignal | undefined;
  /** How long a request may go without progress. A long poll adds its wait. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
  /** Attempts per request before a relay counts as failed. Default: 3. */
  readonly attempts?: number | undefined;
  /** How long the other relays get once one has accepted a write, or sent profiles or terms. Default: 3,000. */
  readonly graceMs?: number | undefined;
  /** The duration of each long poll, at most {@link MAX_WAIT_MS}. Default: 20,000. */
  readonly waitMs?: number | undefined;
};

/** The outcome of a write at each relay. */
export type PublishReport = {
  /** URLs of the relays that stored it. */
  readonly accepted: readonly string[];
  /** The others, and why. */
  readonly failed: readonly { readonly url: string; readonly error: QuorateError }[];
};

/** Position of a subscription at each relay, by URL. Plain JSON: store it and pass it as `after`. */
export type RelayCursors = Readonly<Record<string, Cursor>>;

/** Options of one call. */
export type CallOptions = {
  /** Ends the call. If it times out after a relay has sent profiles or terms, those are returned. */
  readonly signal?: AbortSignal | undefined;
};

/** Options of a subscription. */
export type SubscribeOptions = {
  /** Ends the subscription: the iteration returns. */
  readonly signal?: AbortSignal | undefined;
  /** The cursors to resume from. Default: the oldest stored message. */
  readonly after?: RelayCursors | undefined;
  /** For a topic that is silent for hours: waits on an event stream instead of long polls. Default false. */
  readonly isQuiet?: boolean | undefined;
};

/**
 * A topic's messages, merged across relays. Iterate it only once. Each message is signed by its sender for the client's
 * market, is unexpired, and is yielded once. After resuming, a message that several relays hold may repeat, so
 * processing must be idempotent.
 */
export type Subscription = AsyncIterable<Envelope> & {
  /** The position after every message that the consumer has finished, by asking for the next one. */
  cursors(): RelayCursors;
};

/** State of one relay as {@link RelayClient.status} saw it. */
export type RelayState = {
  readonly url: string;
  /** The relay's self-description, if it responded. */
  readonly info?: RelayInfo | undefined;
  /** The error, if it didn't. */
  readonly error?: QuorateError | undefined;
};

/** Options of {@link RelayClient.putBlock}. */
export type PutBlockOptions = CallOptions & {
  /** For public files: skips relays that report keeping the block until this time, in Unix seconds. */
  readonly until?: number | undefined;
  /** Signs the upload. A relay that trusts the signer has more room for it, and for a result most of all. */
  readonly uploader?: { readonly signer: EnvelopeSigner; readonly purpose: "package" | "result" } | undefined;
};

/** A client for several untrusted relays. */
export type RelayClient = {
  /** Base URLs in use. */
  readonly urls: readonly string[];
  /** The market whose messages it accepts. */
  readonly domain: MarketDomain;
  /**
   * Seconds that the local clock is behind the relays, or negative if ahead. Undefined if the skew is unknown, or small
   * enough for messages to be accepted.
   */
  clockBehindS?(): number | undefined;
  /**
   * Sends a message to every relay, and succeeds if one accepts.
   *
   * @throws QuorateError `RELAY_PUBLISH_FAILED` if none does. It's retryable unless all refused permanently.
   */
  publish(envelope: Envelope, options?: CallOptions): Promise<PublishReport>;
  /** Follows a topic on all relays indefinitely, retrying failed ones with backoff. */
  subscribe(topic: Hex, options?: SubscribeOptions): Subscription;
  /**
   * Lists a topic's stored messages, oldest first.
   *
   * @throws RetryableError `RELAYS_UNREACHABLE` when no relay answered
   */
  list(
    topic: Hex,
    options?: CallOptions & {
      /** By relay. It reads only what came after these, and moves them on. Start with an empty map. */
      readonly cursors?: Map<string, Cursor> | undefined;
    },
  ): Promise<readonly Envelope[]>;
  /**
   * Uploads a block to every relay. Succeeds when one accepts.
   * @throws QuorateError `BLOCK_MISMATCH` when the bytes are not those of the CID, `RELAY_PUBLISH_FAILED`
   */
  putBlock(cid: string, bytes: Uint8Array, options?: PutBlockOptions): Promise<PublishReport>;
  /**
   * Fetches a block from whichever relay has it; the bytes are checked against the CID.
   * @throws RetryableError `BLOCK_NOT_FOUND` when every relay says that it has none, `RELAYS_UNREACHABLE` otherwise
   */
  getBlock(cid: string, options?: CallOptions): Promise<Uint8Array>;
  /**
   * Finds a relay that says it has a block, undamaged. The block is only downloaded from relays that can't say.
   * @throws What {@link RelayClient.getBlock} throws
   */
  checkBlock?(cid: string, options?: CallOptions): Promise<void>;
  /**
   * The latest time until which a relay says that it keeps a block, in Unix seconds. Undefined if none says so. Once
   * one has answered, the others get only a grace period.
   */
  getBlockExpiry?(cid: string, options?: CallOptions): Promise<number | undefined>;
  /**
   * Stores a profile at every relay.
   * @throws QuorateError `RELAY_PUBLISH_FAILED`
   */
  putProfile(profile: Profile, options?: CallOptions): Promise<PublishReport>;
  /**
   * Stores a presence heartbeat at every relay that has the provider's profile.
   *
   * @throws QuorateError `RELAY_PUBLISH_FAILED`
   */
  putPresence(presence: Presence, options?: CallOptions): Promise<PublishReport>;
  /**
   * Stores a provider's terms at every relay that knows its profile.
   *
   * @throws QuorateError `RELAY_PUBLISH_FAILED`
   */
  putTerms(statement: TermsStatement, options?: CallOptions): Promise<PublishReport>;
  /**
   * Lists providers' newest valid terms.
   *
   * @param records From {@link RelayClient.listProfiles}. They determine who may sign.
   * @throws RetryableError `RELAYS_UNREACHABLE` when no relay answered
   */
  listTerms(records: readonly ProfileRecord[], options?: CallOptions): Promise<readonly TermsStatement[]>;
  /**
   * Lists every known provider's newest valid profile and presence, sorted by provider.
   *
   * @throws RetryableError `RELAYS_UNREACHABLE` when no relay answered
   */
  listProfiles(options?: CallOptions): Promise<readonly ProfileRecord[]>;
  /**
   * Newest valid profile of one provider, or undefined.
   * @throws RetryableError `RELAYS_UNREACHABLE` when no relay answered
   */
  getProfile(provider: Address, options?: CallOptions): Promise<ProfileRecord | undefined>;
  /** Checks every relay's status. A failing relay doesn't make it throw. */
  status(
    options?: CallOptions & {
      /** Also asks how full this account's quotas are. The zero address stands for a one-time key. */
      readonly sender?: Address | undefined;
    },
  ): Promise<readonly RelayState[]>;
};
