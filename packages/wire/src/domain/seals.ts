import {
  type Address,
  canonicalJson,
  FatalError,
  type Hex,
  type MarketDomain,
  openSealed,
  queryAad,
  readJson,
  type SealPurpose,
  sealTo,
  utf8,
} from "@quorate/core/internal";
import { encodeAbiParameters, keccak256 } from "viem";
import * as z from "zod";
import { fromBase64, toBase64 } from "../internal/base64.ts";
import { describeIssues } from "../internal/primitives.ts";
import {
  type ConsentContent,
  consentContentSchema,
  type QuestionContent,
  questionContentSchema,
  type SubjectReply,
  type SubjectRequest,
  type SubjectRequestDraft,
  subjectReplySchema,
  subjectRequestDraftSchema,
  subjectRequestSchema,
} from "./messages.ts";

/** What a sealed message of a query is bound to. */
export type QueryContext = MarketDomain & {
  readonly provider: Address;
  readonly dataset: Hex;
  /** Zero for messages between a subject and the data provider. */
  readonly asker: Address;
};

/** Padded question sizes. A question about one attribute has the first, unless its description is very long. */
const QUESTION_BYTES = [4_096, 8_192, 16_384, 32_768] as const;
/** The size of the padding's length prefix. */
const LENGTH_BYTES = 8;

/**
 * Encrypts a question to a data provider's one-time X25519 key, as base64. Questions about different attributes have
 * the same length.
 *
 * @throws FatalError `ZERO_SHARED_SECRET` for a low-order key.
 */
export async function sealQuestion(
  content: QuestionContent,
  encryptionKey: Hex,
  context: QueryContext,
): Promise<string> {
  return seal("question", questionContentSchema, content, encryptionKey, context, (size) => {
    const padded = QUESTION_BYTES.find((bytes) => size + LENGTH_BYTES <= bytes);
    return padded === undefined ? size : padded - LENGTH_BYTES;
  });
}

/**
 * Decrypts an untrusted base64 question with the one-time private key.
 *
 * @throws FatalError `SEAL_DOES_NOT_OPEN`; `SEALED_CONTENT_MALFORMED` if the content isn't a question.
 */
export async function openQuestion(sealed: string, privateKey: Hex, context: QueryContext): Promise<QuestionContent> {
  return open("question", questionContentSchema, sealed, privateKey, context);
}

/**
 * Encrypts a consent to the question's one-time key, as base64, so that the asker can forward it but not read it.
 *
 * @throws FatalError `ZERO_SHARED_SECRET` for a low-order key.
 */
export async function sealConsent(content: ConsentContent, encryptionKey: Hex, context: QueryContext): Promise<string> {
  return seal("consent", consentContentSchema, content, encryptionKey, context);
}

/**
 * Decrypts an untrusted base64 consent with the one-time private key.
 *
 * @throws FatalError `SEAL_DOES_NOT_OPEN`; `SEALED_CONTENT_MALFORMED`.
 */
export async function openConsent(sealed: string, privateKey: Hex, context: QueryContext): Promise<ConsentContent> {
  return open("consent", consentContentSchema, sealed, privateKey, context);
}

/** Hashes a consent for the audit log: keccak256 of its canonical JSON. */
export function consentHashOf(content: ConsentContent): Hex {
  return keccak256(utf8(canonicalJson(z.encode(consentContentSchema, content))));
}

/**
 * Computes the hash that a subject signs with EdDSA-Poseidon for a message to the data provider:
 * `keccak256(abi.encode("quorate/subject/v1", canonical JSON, chain, market, provider, one-time key)) >> 8`.
 *
 * @param encryptionKey The one-time key that the message is sealed to, which prevents replay.
 */
export function subjectRequestHash(
  draft: SubjectRequestDraft,
  encryptionKey: Hex,
  context: Pick<QueryContext, "chainId" | "market" | "provider">,
): bigint {
  const json = canonicalJson(z.encode(subjectRequestDraftSchema, draft));
  const encoded = encodeAbiParameters(
    [
      { type: "string" },
      { type: "string" },
      { type: "uint256" },
      { type: "address" },
      { type: "address" },
      { type: "bytes32" },
    ],
    ["quorate/subject/v1", json, BigInt(context.chainId), context.market, context.provider, encryptionKey],
  );
  return BigInt(keccak256(encoded)) >> 8n;
}

/**
 * Encrypts a subject's signed message to the data provider's one-time X25519 key, as base64.
 *
 * @param context `asker` must be zero.
 * @throws FatalError `ZERO_SHARED_SECRET` for a low-order key.
 */
export async function sealSubjectRequest(
  request: SubjectRequest,
  encryptionKey: Hex,
  context: QueryContext,
): Promise<string> {
  return seal("subject", subjectRequestSchema, request, encryptionKey, context);
}

/**
 * Decrypts a subject's untrusted base64 message with the one-time private key.
 *
 * @param context `asker` must be zero.
 * @throws FatalError `SEAL_DOES_NOT_OPEN`; `SEALED_CONTENT_MALFORMED`.
 */
export async function openSubjectRequest(
  sealed: string,
  privateKey: Hex,
  context: QueryContext,
): Promise<SubjectRequest> {
  return open("subject", subjectRequestSchema, sealed, privateKey, context);
}

/**
 * Encrypts a reply to the subject's X25519 reply key, as base64.
 *
 * @param context `asker` must be zero.
 * @throws FatalError `ZERO_SHARED_SECRET` for a low-order key.
 */
export async function sealSubjectReply(reply: SubjectReply, replyKey: Hex, context: QueryContext): Promise<string> {
  return seal("subject", subjectReplySchema, reply, replyKey, context);
}

/**
 * Decrypts a data provider's untrusted base64 reply with the private reply key.
 *
 * @param context `asker` must be zero.
 * @throws FatalError `SEAL_DOES_NOT_OPEN`; `SEALED_CONTENT_MALFORMED`.
 */
export async function openSubjectReply(sealed: string, privateKey: Hex, context: QueryContext): Promise<SubjectReply> {
  return open("subject", subjectReplySchema, sealed, privateKey, context);
}

async function seal<T>(
  purpose: SealPurpose,
  schema: z.ZodType<T, unknown>,
  content: T,
  recipient: Hex,
  context: QueryContext,
  sizeOf: (size: number) => number = (size) => size,
): Promise<string> {
  const json = utf8(canonicalJson(z.encode(schema, content)));
  // Pad with trailing whitespace, which a peer of any version can parse.
  const plaintext = new Uint8Array(sizeOf(json.length)).fill(0x20);
  plaintext.set(json);
  return toBase64(await sealTo({ recipient, purpose, aad: queryAad(context), plaintext }));
}

async function open<T>(
  purpose: SealPurpose,
  schema: z.ZodType<T, unknown>,
  sealed: string,
  privateKey: Hex,
  context: QueryContext,
): Promise<T> {
  const plaintext = await openSealed({ privateKey, purpose, aad: queryAad(context), sealed: fromBase64(sealed) });
  let json: unknown;
  try {
    json = readJson(plaintext);
  } catch {
    // Omit the cause: a parser's message would quote the secret content.
    throw malformed(purpose, "it is not JSON");
  }
  const parsed = schema.safeParse(json);
  if (!parsed.success) throw malformed(purpose, describeIssues(parsed.error));
  return parsed.data;
}

function malformed(purpose: SealPurpose, why: string): FatalError {
  return new FatalError("SEALED_CONTENT_MALFORMED", `The content of the sealed ${purpose} cannot be used: ${why}.`, {
    details: { purpose },
  });
}
