import { FatalError } from "@quorate/core";
import {
  type DomainOffer,
  type JsonObject,
  type QuestionMessage,
  questionMessageSchema,
  type SignedQuestionKey,
  type SignedQuote,
  type SubjectKey,
  signedQuestionKeySchema,
  signedQuoteSchema,
} from "@quorate/wire/internal";
import type { Address, Hex } from "viem";
import * as z from "zod";
import type { ProofWords } from "../../chain/actions/answer.ts";
import type { AskedBatch, SentTransaction } from "../../chain/sending/send-journal.ts";
import { addressSchema, bigSchema, countSchema, hexSchema, jsonObjectSchema } from "../../common/schemas.ts";

/** The purpose of an asker's transaction. */
export type QueryPurpose = "approve" | "deposit" | "ask" | "expire";

/** An answer as it was found on chain. */
export type FoundAnswer = {
  readonly cipher: bigint;
  readonly nullifier: bigint;
  readonly proof: ProofWords;
  /** The transaction that answered. */
  readonly transaction: Hex;
};

/** A person as the asker's ID details name them. The document number isn't kept. */
export type NamedPerson = { readonly name: string; readonly birthDate: string };

/**
 * Everything that an asker needs to resume a query, apart from the chain. It's secret: anyone who has it can read the
 * answer.
 */
export type QueryRecord = {
  readonly version: 1;
  /** The query as 32 bytes. */
  readonly queryId: Hex;
  readonly chainId: number;
  /** The query market's address. */
  readonly market: Address;
  readonly asker: Address;
  readonly provider: Address;
  /** The base URL of the data provider's server. */
  readonly providerUrl: string;
  readonly dataset: Hex;
  /** The dataset's definition. Together with the provider, it hashes to the dataset ID. */
  readonly definition: JsonObject;
  /** In the JSON format of `@quorate/proofs`. */
  readonly statement: JsonObject;
  /** The provider's advertised terms when the query was prepared. A quote with worse ones is rejected. */
  readonly offer: DomainOffer;
  readonly root: bigint;
  readonly nonce: bigint;
  readonly subjectKey: SubjectKey;
  readonly subjectNonce: bigint;
  readonly person: bigint;
  /** From the ID details behind `person`. It stays in the store. */
  readonly about?: NamedPerson | undefined;
  /** For the receipt, if the data provider spells the name differently. */
  readonly spelling?: Hex | undefined;
  /** The answer's decryption key. Keep it secret. */
  readonly k: bigint;
  /** The one-time key that the query and consent are encrypted to. */
  readonly key: SignedQuestionKey;
  /** The asker's name as shown to the subject. */
  readonly askerName?: string | undefined;
  /** Your name for the query. It stays in the store. */
  readonly label?: string | undefined;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  /** The latest block when the record was created. All of the query's events come after it. */
  readonly createdAtBlock: number;
  /** The encrypted query. It's stored before it's sent, so that a retry sends the same bytes. */
  readonly message?: QuestionMessage | undefined;
  /** When the provider said that it can't answer, in Unix milliseconds. */
  readonly refusedAt?: number | undefined;
  readonly quote?: SignedQuote | undefined;
  /** Oldest first. */
  readonly transactions: readonly SentTransaction<QueryPurpose>[];
  /** When the wallet was asked to send, in Unix milliseconds. It stays set until the wallet responds. */
  readonly askedWalletAt?: number | undefined;
  /** The call batch (EIP-5792) that the wallet was asked to send. It's set together with `askedWalletAt`. */
  readonly askedBatch?: AskedBatch<QueryPurpose> | undefined;
  readonly found?: FoundAnswer | undefined;
};

const words = z.array(bigSchema).length(8) as unknown as z.ZodType<ProofWords, unknown>;

const purposeSchema = z.enum(["approve", "deposit", "ask", "expire"]);

const recordSchema = z.strictObject({
  version: z.literal(1),
  queryId: hexSchema(32),
  chainId: countSchema,
  market: addressSchema,
  asker: addressSchema,
  provider: addressSchema,
  providerUrl: z.string().min(1).max(512),
  dataset: hexSchema(32),
  definition: jsonObjectSchema,
  statement: jsonObjectSchema,
  offer: z.strictObject({
    circuit: z.string().min(1).max(64),
    verifier: addressSchema,
    verifierCodeHash: hexSchema(32),
    token: addressSchema,
    price: bigSchema,
    bond: bigSchema,
    window: countSchema,
  }),
  root: bigSchema,
  nonce: bigSchema,
  subjectKey: z.tuple([bigSchema, bigSchema]),
  subjectNonce: bigSchema,
  person: bigSchema,
  about: z.strictObject({ name: z.string(), birthDate: z.string() }).optional(),
  spelling: hexSchema().optional(),
  k: bigSchema,
  key: signedQuestionKeySchema,
  askerName: z.string().max(200).optional(),
  label: z.string().max(200).optional(),
  createdAt: countSchema,
  createdAtBlock: countSchema,
  message: questionMessageSchema.optional(),
  refusedAt: countSchema.optional(),
  quote: signedQuoteSchema.optional(),
  transactions: z.array(
    z.strictObject({
      purpose: purposeSchema,
      hash: hexSchema(32),
      raw: hexSchema().optional(),
      nonce: countSchema.optional(),
      from: addressSchema,
      sentAt: countSchema,
    }),
  ),
  askedWalletAt: countSchema.optional(),
  askedBatch: z.strictObject({ purpose: purposeSchema, id: z.string().max(4096) }).optional(),
  found: z
    .strictObject({ cipher: bigSchema, nullifier: bigSchema, proof: words, transaction: hexSchema(32) })
    .optional(),
});

/** What is kept of ID details, to show whom an answer is about. */
export function toNamedPerson({ name, birthDate }: NamedPerson): NamedPerson {
  return { name: name.trim().replace(/\s+/gu, " "), birthDate };
}

/** A query whose subject isn't known yet. */
export type QueryDraft = Omit<QueryRecord, "queryId" | "subjectKey" | "person" | "root">;

/** The schema of a stored {@link QueryDraft}. */
export function getDraftSchema(): z.ZodType<QueryDraft, unknown> {
  const schema = recordSchema.omit({ queryId: true, subjectKey: true, person: true, root: true });
  return schema as unknown as z.ZodType<QueryDraft, unknown>;
}

/** Serializes a query record as JSON. */
export function encodeQueryRecord(record: QueryRecord): string {
  return JSON.stringify(z.encode(recordSchema as unknown as z.ZodType<QueryRecord, unknown>, record));
}

/**
 * Parses the output of {@link encodeQueryRecord}.
 *
 * @throws FatalError `KEY_STORE_DAMAGED`, which names the invalid fields but never their values.
 */
export function decodeQueryRecord(text: string): QueryRecord {
  return decodeWith(recordSchema as unknown as z.ZodType<QueryRecord, unknown>, text, "query");
}

/**
 * Parses stored JSON with a schema.
 *
 * @param what The kind of record, for the error message.
 * @throws FatalError `KEY_STORE_DAMAGED`, which names the invalid fields but never their values.
 */
export function decodeWith<T>(schema: z.ZodType<T, unknown>, text: string, what: string): T {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw damaged(what, "it is not JSON");
  }
  const result = schema.safeParse(json);
  if (result.success) return result.data;
  throw damaged(
    what,
    [...new Set(result.error.issues.map((issue) => issue.path.map(String).join(".") || "the record"))].join(", "),
  );
}

function damaged(what: string, why: string): FatalError {
  return new FatalError(
    "KEY_STORE_DAMAGED",
    `The record of a ${what} cannot be read: ${why}. Restore it from a backup.`,
  );
}
