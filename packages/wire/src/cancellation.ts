import {
  canonicalJson,
  type Hex,
  jobIdOf,
  type MarketDomain,
  type Request,
  readJson,
  signXEdDsa,
  verifyXEdDsa,
} from "@quorate/core/internal";
import { isAddressEqual, keccak256, stringToBytes } from "viem";
import * as z from "zod";
import { requestSchema } from "./bodies.ts";
import type { Envelope, EnvelopeDraft } from "./envelope.ts";
import { fromBase64, toBase64 } from "./internal/base64.ts";

/** The topic for canceled requests. They travel unencrypted as `handover` messages. */
export const CANCELLATIONS_TOPIC: Hex = keccak256(stringToBytes("quorate/cancellations/v1"));

/** A verified statement, by a holder of the request's key, that the request won't be paid for. */
export type Cancellation = {
  readonly jobId: Hex;
  readonly request: Request;
  /** Whether the requester's account sent it. Require this for a public job, whose key everyone knows. */
  readonly isFromRequester: boolean;
};

const signatureSchema = z.custom<Hex>((value) => typeof value === "string" && /^0x[0-9a-f]{128}$/.test(value));
const contentSchema = z.strictObject({ request: requestSchema, signature: signatureSchema });

/**
 * Drafts the message that cancels a request. It lasts as long as the request.
 *
 * @param privateKey The private key for `request.encryptionKey`.
 */
export function draftCancellation(
  request: Request,
  privateKey: Hex,
  domain: MarketDomain,
  nowS: number,
): EnvelopeDraft<"handover"> {
  const signature = signXEdDsa(encodeStatement(jobIdOf(request, domain)), privateKey);
  const content = canonicalJson(z.encode(contentSchema, { request, signature }));

  return {
    kind: "handover",
    topic: CANCELLATIONS_TOPIC,
    body: { sealed: toBase64(stringToBytes(content)) },
    createdAt: nowS,
    expiry: Math.max(request.expiry, nowS + 1),
  };
}

/** Reads the cancellation in a verified envelope. Undefined unless it holds one that the request's key signed. */
export function readCancellation(envelope: Envelope, domain: MarketDomain): Cancellation | undefined {
  if (envelope.kind !== "handover" || envelope.topic !== CANCELLATIONS_TOPIC) return undefined;
  const content = parseContent(envelope.body.sealed);
  if (content === undefined) return undefined;

  const { request, signature } = content;
  const jobId = jobIdOf(request, domain);
  if (!verifyXEdDsa(encodeStatement(jobId), signature, request.encryptionKey)) return undefined;

  return { jobId, request, isFromRequester: isAddressEqual(envelope.sender, request.requester) };
}

function parseContent(base64: string): z.output<typeof contentSchema> | undefined {
  try {
    return contentSchema.parse(readJson(fromBase64(base64)));
  } catch {
    return undefined;
  }
}

function encodeStatement(jobId: Hex): Uint8Array {
  return stringToBytes(`quorate/cancel/v1/${jobId}`);
}
