import { FatalError, type Hex } from "@quorate/core/internal";
import { isPublicKey } from "@quorate/proofs/internal";
import { isAddressEqual, numberToHex } from "viem";
import * as z from "zod";
import { addressSchema, bigSchema, hexSchema } from "../../common/schemas.ts";
import type { SealedConsent, SubjectCard } from "./subject-client.ts";

const cardSchema = z.object({
  version: z.literal(1),
  chainId: z.int().positive(),
  market: addressSchema,
  provider: addressSchema,
  providerUrl: z.url({ protocol: /^https?$/ }).max(512),
  dataset: hexSchema(32),
  subjectKey: z.tuple([bigSchema, bigSchema]),
  papers: z.string().max(4_096).optional(),
});

/**
 * Parses the card that a subject gives to askers.
 *
 * @param json Untrusted parsed JSON, with numbers as decimal strings.
 * @param site Your query market. A card for any other is rejected.
 * @throws FatalError `SUBJECT_CARD_INVALID`, `SUBJECT_CARD_OTHER_MARKET`.
 */
export function parseSubjectCard(json: unknown, site: Pick<SubjectCard, "chainId" | "market">): SubjectCard {
  const parsed = cardSchema.safeParse(json);
  if (!parsed.success || !isPublicKey(parsed.data.subjectKey)) {
    throw new FatalError(
      "SUBJECT_CARD_INVALID",
      "This isn't a person's card. Ask them for it again. They find it under My records, or with quorate subject card.",
      { cause: parsed.error },
    );
  }

  const card = parsed.data;
  if (card.chainId !== site.chainId || !isAddressEqual(card.market, site.market)) {
    throw new FatalError(
      "SUBJECT_CARD_OTHER_MARKET",
      `The card is for market ${card.market} on chain ${card.chainId}, ` +
        `not for ${site.market} on chain ${site.chainId}. Choose that network, or ask for another card.`,
    );
  }
  return card;
}

/** An encrypted consent as the subject sends it to the asker, who can't read it. */
export type ConsentFile = {
  readonly version: 1;
  readonly query: Hex;
  /** Base64. */
  readonly consent: string;
  /** In Unix seconds. */
  readonly notAfter: number;
};

const consentSchema = z.object({
  version: z.literal(1),
  query: hexSchema(32).transform((text) => text.toLowerCase() as Hex),
  consent: z.string().min(1).max(8_192).pipe(z.base64()),
  notAfter: z.int().nonnegative(),
});

/** Converts a subject's consent to its JSON form. */
export function toConsentFile(given: SealedConsent): ConsentFile {
  return {
    version: 1,
    query: numberToHex(given.query, { size: 32 }),
    consent: given.sealed,
    notAfter: given.notAfter,
  };
}

/**
 * Parses a consent from a subject.
 *
 * @param json Untrusted parsed JSON.
 * @param query The query that it must be for.
 * @throws FatalError `CONSENT_FILE_INVALID`, `CONSENT_FILE_OTHER_QUERY`.
 */
export function parseConsentFile(json: unknown, query: Hex): ConsentFile {
  const parsed = consentSchema.safeParse(json);
  if (!parsed.success) {
    throw new FatalError(
      "CONSENT_FILE_INVALID",
      "This isn't a consent. The person gets it after they agree, as a text or a file.",
      { cause: parsed.error },
    );
  }

  if (parsed.data.query !== query.toLowerCase()) {
    throw new FatalError(
      "CONSENT_FILE_OTHER_QUERY",
      `This is the consent to another query (${parsed.data.query}). ` +
        "Open that query, or ask for their consent to this one.",
    );
  }
  return parsed.data;
}
