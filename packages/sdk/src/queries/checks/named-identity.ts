// The ID details that an asker names, encrypted to the data provider. Others who have the link can't read them.
import { openSealed, readJson, sealAad, sealTo, utf8 } from "@quorate/core/internal";
import { type IdentityDocument, normalizeIdentity } from "@quorate/proofs/internal";
import { bytesToHex, type Hex, hexToBytes } from "viem";
import type { Invitation } from "./invitation.ts";

type Binding = Pick<Invitation, "request" | "replyKey">;

/** Padding to this many characters hides the name's length. */
const PADDED_LENGTH = 400;

/** Encrypts an invitation's `identity` to its one-time key. */
export async function sealNamedIdentity(document: IdentityDocument, invitation: Binding): Promise<Hex> {
  const recipient = invitation.request.questionKey.key.encryptionKey;
  const plaintext = utf8(JSON.stringify(normalizeIdentity(document)).padEnd(PADDED_LENGTH));
  return bytesToHex(await sealTo({ recipient, purpose: "handover", aad: toAad(invitation), plaintext }));
}

/** Decrypts an invitation's untrusted `identity`. Undefined if it's invalid. */
export async function openNamedIdentity(
  invitation: Invitation,
  privateKey: Hex,
): Promise<IdentityDocument | undefined> {
  try {
    const sealed = hexToBytes(invitation.identity as Hex);
    const plaintext = await openSealed({ privateKey, purpose: "handover", aad: toAad(invitation), sealed });
    return normalizeIdentity(readJson(plaintext) as IdentityDocument);
  } catch {
    return undefined;
  }
}

/** The reply key keeps the details from being copied into someone else's invitation. */
function toAad({ request: { chainId, market, provider }, replyKey }: Binding): Uint8Array {
  return sealAad({ jobId: replyKey, provider, chainId, market });
}
