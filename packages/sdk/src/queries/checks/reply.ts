// The person's message. Only the asker can read it, so a forwarded link doesn't reveal their key or their decision.
import {
  type MarketDomain,
  openSealed,
  readJson,
  sealAad,
  sealTo,
  systemClock,
  unixSeconds,
  utf8,
} from "@quorate/core/internal";
import { isPublicKey } from "@quorate/proofs/internal";
import { type CallOptions, handOver, type RelayClient, type SubjectKey } from "@quorate/wire/internal";
import { bytesToHex, type Hex, hexToBytes, keccak256, zeroAddress } from "viem";
import * as z from "zod";
import { bigSchema } from "../../common/schemas.ts";
import { type Invitation, linkExpired } from "./invitation.ts";

/** A refusal, which never has a reason, or a consent with what the asker needs to compute its query. */
export type Reply =
  | "declined"
  | {
      readonly subjectKey: SubjectKey;
      /** As on the person's card. */
      readonly papers?: string | undefined;
      readonly root: bigint;
      /** A consent file. */
      readonly consent: unknown;
    };

/** Replies are padded to this many characters, so that a refusal looks like a consent. */
const REPLY_LENGTH = 6_000;

function getSchema(): z.ZodType<Reply, unknown> {
  const consented = z.object({
    subjectKey: z.tuple([bigSchema, bigSchema]).refine(isPublicKey),
    papers: z.string().max(4_096).optional(),
    root: bigSchema,
    consent: z.unknown(),
  });
  return z.union([z.literal("declined"), consented]);
}

/**
 * Publishes a reply on the topic of its link.
 *
 * @throws FatalError `HANDOVER_NOT_FOUND` after the deadline; `RELAY_PUBLISH_FAILED`
 */
export async function sendReply(
  relays: RelayClient,
  invitation: Pick<Invitation, "secret" | "replyKey" | "deadline">,
  reply: Reply,
  options?: CallOptions,
): Promise<void> {
  const { secret, replyKey, deadline } = invitation;
  if (unixSeconds(systemClock) >= deadline) throw linkExpired();

  const plaintext = utf8(JSON.stringify(z.encode(getSchema(), reply)).padEnd(REPLY_LENGTH));
  const sealed = await sealTo({
    recipient: replyKey,
    purpose: "handover",
    aad: toAad(secret, relays.domain),
    plaintext,
  });
  await handOver(relays, secret, { json: { reply: bytesToHex(sealed) }, expiry: deadline }, options);
}

/** Decrypts a message on a link's topic. Undefined unless it's a reply, since anyone with the link can post there. */
export async function openReply(
  json: unknown,
  { secret, privateKey, domain }: { readonly secret: string; readonly privateKey: Hex; readonly domain: MarketDomain },
): Promise<Reply | undefined> {
  try {
    const sealed = hexToBytes((json as { readonly reply: Hex }).reply);
    const plaintext = await openSealed({ privateKey, purpose: "handover", aad: toAad(secret, domain), sealed });
    return getSchema().parse(readJson(plaintext));
  } catch {
    return undefined;
  }
}

function toAad(secret: string, domain: MarketDomain): Uint8Array {
  return sealAad({ jobId: keccak256(utf8(`quorate/check/v1/reply/${secret}`)), provider: zeroAddress, ...domain });
}
