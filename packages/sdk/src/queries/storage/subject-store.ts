import type { IdentityDocument } from "@quorate/receipt-check/internal/questions";
import type { JsonObject, SubjectKey } from "@quorate/wire/internal";
import { type Address, encodeAbiParameters, type Hex, keccak256 } from "viem";
import * as z from "zod";
import { addressSchema, bigSchema, countSchema, hexSchema, jsonObjectSchema } from "../../common/schemas.ts";
import { decodeWith } from "./record.ts";

/** A record as the subject first saw or last accepted it, for detecting changes. */
export type SeenRecord = {
  readonly dataset: Hex;
  /** The ID of the attribute, or of the scorecard's schema. */
  readonly topic: bigint;
  readonly values: readonly bigint[];
  /** In Unix seconds. */
  readonly validFrom: number;
  /** In Unix seconds. */
  readonly validUntil: number;
  readonly budget: number;
  /**
   * When the subject accepted it in place of an earlier version, in Unix milliseconds. That version stays in the list.
   */
  readonly acceptedAt?: number | undefined;
};

/** A consent that the subject gave, which shows what an asker may have learned. */
export type GivenConsent = {
  readonly query: bigint;
  readonly dataset: Hex;
  readonly asker: Address;
  /** In the JSON format of `@quorate/proofs`. */
  readonly statement: JsonObject;
  /** When the record in question became valid, in Unix seconds. */
  readonly validFrom: number;
  /** In Unix seconds. */
  readonly notAfter: number;
  /** In Unix milliseconds. */
  readonly givenAt: number;
};

/** What a subject's client stores about one provider. It holds no secret keys. */
export type SubjectState = {
  readonly version: 1;
  /** From {@link subjectStateId}. */
  readonly stateId: Hex;
  readonly chainId: number;
  readonly market: Address;
  readonly provider: Address;
  readonly subjectKey: SubjectKey;
  /** By dataset: the identity hash that the provider put in the records. */
  readonly persons: Readonly<Record<Hex, bigint>>;
  /** By dataset: the identity document behind that hash, as the provider spelled it. */
  readonly papers?: Readonly<Record<Hex, IdentityDocument>> | undefined;
  readonly seen: readonly SeenRecord[];
  readonly consents: readonly GivenConsent[];
};

/**
 * Stores the records that a subject has seen and the consents that they gave. A state is durable once `put` resolves.
 */
export type SubjectStore = {
  /** Stores a state, replacing any earlier one with the same ID. */
  put(state: SubjectState): Promise<void>;
  /** Returns the state with an ID from {@link subjectStateId}, or undefined if there's none. */
  get(stateId: Hex): Promise<SubjectState | undefined>;
};

/** Returns the state ID for a market, provider and subject key. */
export function subjectStateId(of: {
  readonly chainId: number;
  readonly market: Address;
  readonly provider: Address;
  readonly subjectKey: SubjectKey;
}): Hex {
  return keccak256(
    encodeAbiParameters(
      [{ type: "uint256" }, { type: "address" }, { type: "address" }, { type: "uint256" }, { type: "uint256" }],
      [BigInt(of.chainId), of.market, of.provider, of.subjectKey[0], of.subjectKey[1]],
    ),
  );
}

/** An in-memory subject store. */
export function memorySubjectStore(): SubjectStore {
  const states = new Map<Hex, string>();
  return {
    async put(state) {
      states.set(state.stateId, encodeSubjectState(state));
    },
    async get(stateId) {
      const text = states.get(stateId);
      return text === undefined ? undefined : decodeSubjectState(text);
    },
  };
}

const stateSchema = z.strictObject({
  version: z.literal(1),
  stateId: hexSchema(32),
  chainId: countSchema,
  market: addressSchema,
  provider: addressSchema,
  subjectKey: z.tuple([bigSchema, bigSchema]),
  persons: z.record(hexSchema(32) as z.ZodType<Hex, Hex>, bigSchema),
  papers: z
    .record(
      hexSchema(32) as z.ZodType<Hex, Hex>,
      z.strictObject({ name: z.string(), birthDate: z.string(), documentNumber: z.string() }),
    )
    .optional(),
  seen: z.array(
    z.strictObject({
      dataset: hexSchema(32),
      topic: bigSchema,
      values: z.array(bigSchema).min(1).max(8),
      validFrom: countSchema,
      validUntil: countSchema,
      budget: countSchema,
      acceptedAt: countSchema.optional(),
    }),
  ),
  consents: z.array(
    z.strictObject({
      query: bigSchema,
      dataset: hexSchema(32),
      asker: addressSchema,
      statement: jsonObjectSchema,
      validFrom: countSchema,
      notAfter: countSchema,
      givenAt: countSchema,
    }),
  ),
}) as unknown as z.ZodType<SubjectState, unknown>;

/** Serializes a subject's state as JSON. */
export function encodeSubjectState(state: SubjectState): string {
  return JSON.stringify(z.encode(stateSchema, state));
}

/**
 * Parses the output of {@link encodeSubjectState}.
 *
 * @throws FatalError `KEY_STORE_DAMAGED`, which names the invalid fields but never their values.
 */
export function decodeSubjectState(text: string): SubjectState {
  return decodeWith(stateSchema, text, "subject");
}
