import {
  type Address,
  canonicalJson,
  FatalError,
  type Hex,
  type MarketDomain,
  type Offer,
  offerTypes,
  openSealed,
  type PanelRule,
  readJson,
  sealAad,
  sealTo,
} from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import * as z from "zod";
import type { OfferBody } from "./bodies.ts";
import type { Envelope } from "./envelope.ts";
import { fromBase64, toBase64 } from "./internal/base64.ts";
import { fitPanelRule, panelRuleSchema } from "./internal/panel-rule.ts";
import { address, anySignature, describeIssues } from "./internal/primitives.ts";
import { struct } from "./internal/struct.ts";

/** The contents of a sealed offer. */
export type OfferDocument = {
  readonly offer: Offer;
  /** By the provider, its agent, or ERC-1271 over the EIP-712 `Offer`. */
  readonly signature: Hex;
  /** Key that signed for the provider; the provider itself when it signed. */
  readonly agent: Address;
  /** The panels that the provider stays on with this offer. Requesters reject an offer without it. */
  readonly panelRule?: PanelRule | undefined;
};

const offerDocumentSchema: z.ZodType<OfferDocument, unknown> = z.strictObject({
  offer: struct(offerTypes.Offer).strict(),
  signature: anySignature,
  agent: address,
});

/**
 * The document has no room for other members, but `JSON.parse` keeps only the last of two with one name. So additions
 * go on a first line, as an `offer` that the real one overrides. In a message of their own, a relay could withhold them.
 */
const ADDITIONS_LINE = /^\{"offer":(\{"additions":.*\}),\n/;

const additionsSchema = z.object({ additions: z.object({ panelRule: panelRuleSchema.optional() }) });

function encodeDocument({ panelRule, ...document }: OfferDocument): string {
  const text = canonicalJson(z.encode(offerDocumentSchema, document));
  if (panelRule === undefined) return text;

  const additions = { panelRule: fitPanelRule(panelRule) };
  return `{"offer":${canonicalJson({ additions })},\n${text.slice(1)}`;
}

function readAdditions(plaintext: Uint8Array, sender: Address): Pick<OfferDocument, "panelRule"> {
  const [, json] = ADDITIONS_LINE.exec(new TextDecoder().decode(plaintext)) ?? [];
  try {
    return json === undefined ? {} : additionsSchema.parse(readJson(json)).additions;
  } catch (cause) {
    throw malformed(sender, "its panel rule can't be read", cause);
  }
}

/**
 * Encrypts an offer to the request's key, so that competitors can't read the price.
 *
 * @param sender The account that will send the envelope. The ciphertext is bound to it.
 * @returns The body of an `offer` envelope.
 */
export async function sealOffer(
  document: OfferDocument,
  recipient: Hex,
  sender: Address,
  domain: MarketDomain,
): Promise<OfferBody> {
  const plaintext = new TextEncoder().encode(encodeDocument(document));
  const aad = sealAad({ jobId: document.offer.jobId, provider: sender, ...domain });
  return { sealed: toBase64(await sealTo({ recipient, purpose: "offer", aad, plaintext })) };
}

/**
 * Decrypts the offer in a verified envelope. The caller must check the offer's signer against the chain.
 *
 * @throws FatalError `OFFER_NOT_READABLE` if it's for another key or sender; `OFFER_MALFORMED` if the content isn't an
 *   offer for this job.
 */
export async function openOffer(
  envelope: Envelope<"offer">,
  privateKey: Hex,
  domain: MarketDomain,
): Promise<OfferDocument> {
  const aad = sealAad({ jobId: envelope.topic, provider: envelope.sender, ...domain });
  let plaintext: Uint8Array;
  try {
    plaintext = await openSealed({ privateKey, purpose: "offer", aad, sealed: fromBase64(envelope.body.sealed) });
  } catch (cause) {
    throw new FatalError(
      "OFFER_NOT_READABLE",
      `The offer of ${envelope.sender} was not sealed to this request's key. Ignore it.`,
      { cause },
    );
  }
  let json: unknown;
  try {
    json = readJson(plaintext);
  } catch (cause) {
    throw malformed(envelope.sender, "it is not JSON", cause);
  }
  const parsed = offerDocumentSchema.safeParse(json);
  if (!parsed.success) throw malformed(envelope.sender, describeIssues(parsed.error));
  if (parsed.data.offer.jobId !== envelope.topic) throw malformed(envelope.sender, "it is for another job");
  if (
    !isAddressEqual(parsed.data.agent, envelope.sender) &&
    !isAddressEqual(parsed.data.offer.provider, envelope.sender)
  ) {
    throw malformed(envelope.sender, "it wasn't sent by its provider or its agent");
  }
  return { ...parsed.data, ...readAdditions(plaintext, envelope.sender) };
}

function malformed(sender: Address, why: string, cause?: unknown): FatalError {
  return new FatalError("OFFER_MALFORMED", `The offer of ${sender} cannot be used: ${why}. Ignore it.`, { cause });
}
