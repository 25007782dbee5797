import type { Address, Hex, Opening, ReportCode, Request, Requirements } from "@quorate/core/internal";
import { MAX_PLACES, ReportCode as reportCodes, requestTypes, requirementsSchema } from "@quorate/core/internal";
import * as z from "zod";
import { address, base64, bytes32, cid, ecdsaSignature, line, uint } from "./internal/primitives.ts";
import { struct } from "./internal/struct.ts";

/** Maximum size of a sealed offer, before base64. */
const MAX_SEALED_OFFER_BYTES: number = 12_288;

/** Maximum size of a sealed handover, before base64. */
export const MAX_HANDOVER_BYTES: number = 20_480;

/** Maximum blocks per delivery. */
const MAX_DELIVERY_CIDS: number = 256;

/** Body of kind `request`: a requester asks for offers. */
export type RequestBody = {
  /** The contract's `Request` struct. Its EIP-712 digest is the job ID. */
  readonly request: Request;
  /** The engine and limits that the job needs. The request holds their hash. */
  readonly requirements: Requirements;
  /** The market's chain ID. */
  readonly chainId: number;
  /** The market's address. */
  readonly market: Address;
};

/**
 * Body of kind `requirements`: the requirements of a request that was announced on chain. The request contains their
 * hash, so anyone can send them.
 */
export type RequirementsBody = Omit<RequestBody, "request">;

/** Body of kind `offer`. */
export type OfferBody = {
  /** The offer in base64, encrypted to the request's key. */
  readonly sealed: string;
};

/** Body of kind `commitment`: a signed commitment that anyone can submit on chain. */
export type CommitmentBody = {
  /** The provider's account. */
  readonly provider: Address;
  /** The provider's index in the job's panel. */
  readonly place: number;
  /** The provider's commitment to its vote. */
  readonly commitment: Hex;
  /** ECDSA signature of `SignedCommitment`, by the provider or its agent. */
  readonly signature: Hex;
};

/**
 * Body of kind `set-commitment`: a provider's commitment for a commitment set. Only the envelope is signed, so nobody
 * can submit it on chain by itself.
 */
export type SetCommitmentBody = {
  /** The provider's account. */
  readonly provider: Address;
  /** The provider's index in the job's panel. */
  readonly place: number;
  /** The provider's commitment to its vote. */
  readonly commitment: Hex;
};

/** Body of kind `set-signature`: a member's signature of a commitment set. */
export type SetSignatureBody = {
  /** The provider's account. */
  readonly provider: Address;
  /** The provider's index in the job's panel. */
  readonly place: number;
  /** Each member's commitment by panel index, and zero for those who aren't in the set. */
  readonly commitments: readonly Hex[];
  /** ECDSA signature of `CommitmentSet`, by the provider or its agent. */
  readonly signature: Hex;
};

/** Body of kind `opening`: a reveal, which is checked against the commitment on chain or in a signed set. */
export type OpeningBody = {
  /** The provider's account. */
  readonly provider: Address;
  /** The revealed vote, as the contract's `Opening` struct. */
  readonly opening: Opening;
  /**
   * Why the provider couldn't run the job, for diagnosis only: 1 the package couldn't be fetched in time, 2 it doesn't
   * decrypt or match its content hash, 3 it exceeds the requirements, 4 the run timed out, 5 the host failed, 6 the
   * engine isn't installed, 7 the run may not be deterministic.
   */
  readonly reportCode?: ReportCode | undefined;
};

/** Body of kind `delivery`: where to download the encrypted result. */
export type DeliveryBody = {
  /** The provider's account. */
  readonly provider: Address;
  /** The provider's index in the job's panel. */
  readonly place: number;
  /** The blocks of the encrypted result, in order. */
  readonly cids: readonly string[];
  /** Their total size in bytes. */
  readonly size: number;
};

/** Body of kind `redelivery`: the requester asks for the result again. */
export type RedeliveryBody = {
  /** Why the requester needs the result again, in one line. */
  readonly reason: string;
};

/** Body of kind `handover`: content shared through a short link, encrypted with the link's secret. */
export type HandoverBody = {
  /** Encrypted content in base64. */
  readonly sealed: string;
};

/** Body of kind `program`: a published program. It has its own signature, so anyone can send it. */
export type ProgramBody = {
  /** The program's signed file. */
  readonly packed: string;
};

/** Bodies by kind of envelope. */
export type EnvelopeBodies = {
  readonly request: RequestBody;
  readonly requirements: RequirementsBody;
  readonly offer: OfferBody;
  readonly commitment: CommitmentBody;
  readonly "set-commitment": SetCommitmentBody;
  readonly "set-signature": SetSignatureBody;
  readonly opening: OpeningBody;
  readonly delivery: DeliveryBody;
  readonly redelivery: RedeliveryBody;
  readonly handover: HandoverBody;
  readonly program: ProgramBody;
};

/** Kind of an envelope. */
export type EnvelopeKind = keyof EnvelopeBodies;

const place = uint(8).refine((value) => value < MAX_PLACES, `expected a place below ${MAX_PLACES}`);

/** JSON of a {@link Request}: amounts and nonce as decimal strings. */
export const requestSchema: z.ZodType<Request, unknown> = struct(requestTypes.Request).strict();

const reportCode = z.union([
  z.literal(reportCodes.PackageUnavailable),
  z.literal(reportCodes.PackageMismatch),
  z.literal(reportCodes.RequirementsExceeded),
  z.literal(reportCodes.WallTime),
  z.literal(reportCodes.HostFailure),
  z.literal(reportCodes.EngineUnavailable),
  z.literal(reportCodes.OutputUndeterminable),
]);

const requirementsBody = z.strictObject({ requirements: requirementsSchema, chainId: uint(53), market: address });

/** Schemas of the bodies by kind; strict, every size bounded. */
export const bodySchemas: { readonly [K in EnvelopeKind]: z.ZodType<EnvelopeBodies[K], unknown> } = {
  request: requirementsBody.extend({ request: requestSchema }),
  requirements: requirementsBody,
  offer: z.strictObject({ sealed: base64(MAX_SEALED_OFFER_BYTES) }),
  commitment: z.strictObject({ provider: address, place, commitment: bytes32, signature: ecdsaSignature }),
  "set-commitment": z.strictObject({ provider: address, place, commitment: bytes32 }),
  "set-signature": z.strictObject({
    provider: address,
    place,
    commitments: z.array(bytes32).min(1).max(MAX_PLACES),
    signature: ecdsaSignature,
  }),
  opening: z.strictObject({
    provider: address,
    opening: z.strictObject({ place, outcome: uint(8), resultHash: bytes32, salt: bytes32 }),
    reportCode: reportCode.optional(),
  }),
  delivery: z.strictObject({
    provider: address,
    place,
    cids: z.array(cid).min(1).max(MAX_DELIVERY_CIDS),
    size: uint(53),
  }),
  redelivery: z.strictObject({ reason: line(280) }),
  handover: z.strictObject({ sealed: base64(MAX_HANDOVER_BYTES) }),
  program: z.strictObject({ packed: z.string().regex(/^\.[A-Za-z0-9_-]+$/, "expected a packed file") }),
};
