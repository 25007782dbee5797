import {
  FatalError,
  type PlaceRole,
  type Request,
  type Requirements,
  requirementsSchema,
  type SignedOffer,
} from "@quorate/core/internal";
import { requestSchema } from "@quorate/wire/internal";
import { type Address, type Hex, isAddress } from "viem";
import * as z from "zod";
import type { AskedBatch, SentTransaction as JournaledTransaction } from "../../../chain/sending/send-journal.ts";
import { hexSchema as hex, MAX_LABEL } from "../../../common/schemas.ts";

/** A job's transaction, as it's journaled before its broadcast. */
export type SentTransaction = JournaledTransaction<"approve" | "deposit" | "open">;

/** The panel that is passed to `open`, including key wraps. */
export type StoredSelection = {
  /** How many of `offers` are spares. */
  readonly spares: number;
  /** Seats first, then spares, then shadows. */
  readonly offers: readonly SignedOffer[];
  /** Why each was chosen, in the order of `offers`. */
  readonly reasons: readonly { readonly role: PlaceRole; readonly reasons: readonly string[] }[];
};

/**
 * Everything that a requester needs to resume a job, apart from the chain. It's secret: anyone who has it can read the
 * package and the result.
 */
export type JobRecord = {
  readonly version: 1;
  readonly jobId: Hex;
  readonly chainId: number;
  readonly market: Address;
  readonly request: Request;
  /**
   * The package's requirements. A job that was recovered from the chain has the loosest possible ones, because the
   * chain only has their hash.
   */
  readonly requirements: Requirements;
  /** Root of the encrypted package. */
  readonly packageCid: string;
  /** 32 bytes. Keep it secret. */
  readonly packageKey: Hex;
  /** The X25519 private key for `request.encryptionKey`. Keep it secret. */
  readonly encryptionPrivateKey: Hex;
  /** Your name for the job. It stays in the store. */
  readonly label?: string | undefined;
  /** The warnings and table readings of the connection's call, as JSON. They're here because they can quote data. */
  readonly notes?: string | undefined;
  /** The `id` of its run, whose own record only has a hash of it. */
  readonly runId?: string | undefined;
  /** Whether newcomers may take part in this job, and so read it. */
  readonly welcomeNewcomers?: boolean | undefined;
  /** Set if its nonce has a link's tag. It's only paid for while the account has no other such jobs than `known`. */
  readonly tagged?:
    | { readonly known: readonly Hex[]; readonly searchedAtBlock: number; readonly derivesKeys: boolean }
    | undefined;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  /** The latest block when the record was created. All of the job's events come after it. */
  readonly createdAtBlock: number;
  /** When the package was uploaded and the request published or announced, in Unix milliseconds. */
  readonly publishedAt?: number | undefined;
  /** When the unpaid request was canceled, in Unix milliseconds. This store then never pays for it. */
  readonly canceledAt?: number | undefined;
  /** The job whose record gets a transaction first, if one opens several jobs. */
  readonly groupLeader?: Hex | undefined;
  readonly selection?: StoredSelection | undefined;
  /** What an honest provider votes, according to a local run. Any other settled result is refused. */
  readonly localVote?: { readonly outcome: number; readonly resultHash: Hex } | undefined;
  /** Oldest first. */
  readonly transactions: readonly SentTransaction[];
  /**
   * When the wallet was asked to send, in Unix milliseconds. It stays set until the wallet responds, which it may never
   * do.
   */
  readonly askedWalletAt?: number | undefined;
  /** The call batch (EIP-5792) that the wallet was asked to send. It's set together with `askedWalletAt`. */
  readonly askedBatch?: AskedBatch<SentTransaction["purpose"]> | undefined;
};

const address = z.custom<Address>(
  (value) => typeof value === "string" && isAddress(value, { strict: false }),
  "expected an address",
);
const amount = z.codec(z.string().regex(/^[0-9]{1,29}$/), z.bigint(), {
  decode: (text) => BigInt(text),
  encode: (value) => value.toString(),
});
const count = z.int().min(0);

const purposeSchema = z.enum(["approve", "deposit", "open"]);

const recordSchema = z.strictObject({
  version: z.literal(1),
  jobId: hex(32),
  chainId: count,
  market: address,
  request: requestSchema as z.ZodType<Request, unknown>,
  requirements: requirementsSchema as z.ZodType<Requirements, unknown>,
  packageCid: z.string().min(1).max(128),
  packageKey: hex(32),
  encryptionPrivateKey: hex(32),
  label: z.string().max(MAX_LABEL).optional(),
  notes: z.string().optional(),
  runId: z.string().optional(),
  welcomeNewcomers: z.boolean().optional(),
  tagged: z.strictObject({ known: z.array(hex(32)), searchedAtBlock: count, derivesKeys: z.boolean() }).optional(),
  createdAt: count,
  createdAtBlock: count,
  publishedAt: count.optional(),
  canceledAt: count.optional(),
  groupLeader: hex(32).optional(),
  localVote: z.strictObject({ outcome: count, resultHash: hex(32) }).optional(),
  selection: z
    .strictObject({
      spares: count.max(16),
      offers: z
        .array(
          z.strictObject({
            provider: address,
            price: amount,
            encryptionKey: hex(32),
            roles: count.max(255),
            expiry: count,
            signature: hex(),
            keyWrap: hex(),
          }),
        )
        .max(16),
      reasons: z.array(z.strictObject({ role: z.enum(["seat", "spare", "shadow"]), reasons: z.array(z.string()) })),
    })
    .optional(),
  transactions: z.array(
    z.strictObject({
      purpose: purposeSchema,
      hash: hex(32),
      raw: hex().optional(),
      nonce: count.optional(),
      from: address,
      sentAt: count,
    }),
  ),
  askedWalletAt: count.optional(),
  askedBatch: z.strictObject({ purpose: purposeSchema, id: z.string().max(4096) }).optional(),
});

/** Serializes a job record as JSON. */
export function encodeJobRecord(record: JobRecord): string {
  return JSON.stringify(z.encode(recordSchema as unknown as z.ZodType<JobRecord, unknown>, record));
}

/**
 * Parses the output of {@link encodeJobRecord}.
 *
 * @throws FatalError `KEY_STORE_DAMAGED`, which names the invalid fields but never their values.
 */
export function decodeJobRecord(text: string): JobRecord {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw damaged("it is not JSON");
  }
  const result = recordSchema.safeParse(json);
  if (result.success) return result.data as JobRecord;
  throw damaged(
    [...new Set(result.error.issues.map((issue) => issue.path.map(String).join(".") || "the record"))].join(", "),
  );
}

function damaged(what: string): FatalError {
  return new FatalError(
    "KEY_STORE_DAMAGED",
    `An entry of the requester's key store cannot be read: ${what}. Restore it from a backup. ` +
      "Without it, the job's result can't be decrypted.",
  );
}
