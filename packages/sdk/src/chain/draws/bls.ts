import { bls12_381 } from "@noble/curves/bls12-381.js";
import { hexToBytes, numberToBytes, sha256 } from "viem";

const { shortSignatures: bls } = bls12_381;

/** See `verifyRound`, which loads this module on first use. */
export function verifySignature(publicKey: string, round: number, signature: string): string | undefined {
  try {
    const point = bls.Signature.fromHex(signature);
    // A second encoding of the same point would verify too, and hash to another seed.
    if (bls.Signature.toHex(point) !== signature) return undefined;
    const message = bls.hash(sha256(numberToBytes(round, { size: 8 }), "bytes"));
    return bls.verify(point, message, hexToBytes(`0x${publicKey}`)) ? sha256(`0x${signature}`).slice(2) : undefined;
  } catch {
    // Not a point of the group.
    return undefined;
  }
}
