import type { Address, Hex } from "@quorate/core/internal";
import * as z from "zod";
import { address, bytes32, line, uint } from "./internal/primitives.ts";
import { MAX_PAGE_MESSAGES, MAX_PAGE_PROFILES } from "./limits.ts";

/**
 * Position in one topic of one relay. Opaque: it names the relay's database and the last message read, so that a relay
 * that lost its database is read again from the beginning.
 */
export type Cursor = string;

/** Schema of a {@link Cursor}. */
export const cursorSchema: z.ZodType<Cursor, string> = z
  .string()
  .max(64)
  .regex(/^[a-z0-9]+-[0-9]+$/);

/** Answer to a posted message. */
export type PostedMessage = {
  /** The message's sequence number on this relay. */
  readonly seq: number;
  /** EIP-712 digest of the envelope. */
  readonly digest: Hex;
  /** True if the relay already had the message. */
  readonly duplicate: boolean;
};

/** Schema of {@link PostedMessage}; keys of newer relays are ignored, as in every answer. */
export const postedMessageSchema: z.ZodType<PostedMessage, unknown> = z.object({
  seq: uint(53),
  digest: bytes32,
  duplicate: z.boolean(),
});

/**
 * Messages of a topic after a cursor, in the order of their numbers. Messages are parsed one by one: one may be bad.
 */
export type MessagePage = {
  readonly messages: readonly {
    /** The message's sequence number on this relay. */
    readonly seq: number;
    /** An `Envelope`. */
    readonly message: unknown;
  }[];
  /** Pass it as `after` to read on. */
  readonly cursor: Cursor;
  /** True if more messages are already waiting. */
  readonly more: boolean;
};

/** Schema of {@link MessagePage}. */
export const messagePageSchema: z.ZodType<MessagePage, unknown> = z.object({
  messages: z.array(z.object({ seq: uint(53), message: z.unknown() })).max(MAX_PAGE_MESSAGES),
  cursor: cursorSchema,
  more: z.boolean().default(false),
});

/** Profiles in the order of their providers. Records are parsed one by one. */
export type ProfilePage = {
  /** A `ProfileRecord` for each provider. */
  readonly profiles: readonly unknown[];
  /** Pass it as `after` to read on. The last page has none. */
  readonly next?: Address | undefined;
};

/** Schema of {@link ProfilePage}. */
export const profilePageSchema: z.ZodType<ProfilePage, unknown> = z.object({
  profiles: z.array(z.unknown()).max(MAX_PAGE_PROFILES),
  next: address.optional(),
});

/** Terms in the order of their providers. Statements are parsed one by one. */
export type TermsPage = {
  /** A `TermsStatement` for each provider. */
  readonly terms: readonly unknown[];
  /** Pass it as `after` to read on. The last page has none. */
  readonly next?: Address | undefined;
};

/** Schema of {@link TermsPage}. */
export const termsPageSchema: z.ZodType<TermsPage, unknown> = z.object({
  terms: z.array(z.unknown()).max(MAX_PAGE_PROFILES),
  next: address.optional(),
});

/** What a relay says about itself. */
export type RelayInfo = {
  readonly name: string;
  /** The server's Quorate version. */
  readonly version: string;
  /** Markets whose messages it accepts. */
  readonly markets: readonly { readonly chainId: number; readonly market: Address }[];
  /** Its limits, by the name of their setting. */
  readonly limits: Readonly<Record<string, number>>;
  /**
   * How full the quotas of the `sender` in the query are, from 0 to 1, by the name of their setting or `disk`. At 1,
   * new requests, offers or packages are refused.
   */
  readonly usage?: Readonly<Record<string, number>> | undefined;
};

/** Schema of {@link RelayInfo}. */
export const relayInfoSchema: z.ZodType<RelayInfo, unknown> = z.object({
  name: line(80),
  version: line(32),
  markets: z.array(z.object({ chainId: uint(53), market: address })).max(64),
  limits: z.record(z.string().max(64), z.number()),
  usage: z.record(z.string().regex(/^[\w.]{1,64}$/), z.number().min(0).max(1)).optional(),
});

/** How a relay keeps a block. */
export type BlockState = {
  /** Size in bytes. */
  readonly size: number;
  /** When it expires, in Unix seconds. Uploading it again postpones that. */
  readonly expiry: number;
};

/** Schema of {@link BlockState}. */
export const blockStateSchema: z.ZodType<BlockState, unknown> = z.object({ size: uint(53), expiry: uint(53) });
