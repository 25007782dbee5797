// Says who uploads a block, so that a relay can count it toward the room of the senders that it trusts.
import { type Address, envelopeTypes, type Hex, type MarketDomain, typedDomain } from "@quorate/core/internal";
import { hashTypedData, keccak256, stringToBytes, zeroHash } from "viem";
import * as z from "zod";
import { type EnvelopeSigner, isSignedBy } from "./envelope.ts";
import { address, ecdsaSignature } from "./internal/primitives.ts";

/** Who uploads a block, and what it's part of. */
type UploadClaim = { readonly sender: Address; readonly purpose: "package" | "result" };

type SignedFields = UploadClaim & { readonly createdAt: number };

/** Covers a slow upload and a skewed clock. Until then, a relay could repeat the upload at other relays. */
const VALID_S = 3_600;

const querySchema = z.object({
  sender: address,
  purpose: z.enum(["package", "result"]),
  createdAt: z
    .string()
    .regex(/^\d{1,10}$/)
    .transform(Number),
  signature: ecdsaSignature,
});

function toTypedData(cid: string, { sender, purpose, createdAt }: SignedFields, domain: MarketDomain) {
  const [bodyHash, expiry] = [keccak256(stringToBytes(cid)), createdAt + VALID_S];
  const message = { kind: `${purpose}-upload`, topic: zeroHash, sender, bodyHash, createdAt, expiry };
  return { domain: typedDomain(domain), types: envelopeTypes, primaryType: "Envelope" as const, message };
}

/** Returns the query parameters of a signed upload. */
export async function signUpload(
  cid: string,
  { signer, purpose }: { readonly signer: EnvelopeSigner; readonly purpose: UploadClaim["purpose"] },
  domain: MarketDomain,
  nowS: number,
): Promise<SignedFields & { readonly signature: Hex }> {
  const fields = { sender: signer.address.toLowerCase() as Address, purpose, createdAt: nowS };
  return { ...fields, signature: await signer.signTypedData(toTypedData(cid, fields, domain)) };
}

/** Reads who uploads a block from the upload's query. Undefined unless it has a current signature for that block. */
export async function verifyUpload(
  cid: string,
  query: unknown,
  domain: MarketDomain,
  nowS: number,
): Promise<UploadClaim | undefined> {
  const { data } = querySchema.safeParse(query);
  if (data === undefined || Math.abs(nowS - data.createdAt) >= VALID_S) return undefined;

  const { sender, purpose, signature } = data;
  const isSigned = await isSignedBy(hashTypedData(toTypedData(cid, data, domain)), signature, sender);
  return isSigned ? { sender, purpose } : undefined;
}
