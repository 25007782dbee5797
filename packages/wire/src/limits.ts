/** Maximum size of an envelope's UTF-8 JSON. Relays reject larger ones, and clients drop them. */
export const MAX_MESSAGE_BYTES: number = 32_768;

/** Maximum size of a signed profile's UTF-8 JSON. */
export const MAX_PROFILE_BYTES: number = 16_384;

/** Maximum duration of a long poll. Many proxies close an idle connection after 30 seconds. */
export const MAX_WAIT_MS: number = 25_000;

/** Maximum messages per page. */
export const MAX_PAGE_MESSAGES: number = 200;

/** A page stops growing at this JSON size. Its last message may exceed it. */
export const MAX_PAGE_BYTES: number = 524_288;

/** Maximum profiles per page. */
export const MAX_PAGE_PROFILES: number = 50;

/** How far a message's creation time may be ahead of the reader's clock, in seconds. */
export const MAX_CLOCK_SKEW_S: number = 300;

/** Maximum lifetime of a message in seconds: both windows of the longest job, plus time to request the result again. */
export const MAX_MESSAGE_LIFETIME_S: number = 45 * 86_400;

/** Maximum lifetime of a profile, in seconds. */
export const MAX_PROFILE_LIFETIME_S: number = 400 * 86_400;

/**
 * Maximum lifetime of a presence or a provider's terms, in seconds. It's short, so that an absent provider soon shows
 * as offline.
 */
export const MAX_PRESENCE_LIFETIME_S: number = 3_600;
