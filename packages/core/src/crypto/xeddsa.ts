// XEdDSA (https://signal.org/docs/specifications/xeddsa/): Ed25519 signatures by an X25519 key.
import { ed25519 } from "@noble/curves/ed25519.js";
import { bytesToNumberLE, numberToBytesLE } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { type Hex, hexToBytes } from "viem";
import { concatBytes, hex, key32 } from "../bytes.ts";

/** Signs a message with an X25519 private key. The signature has 64 bytes. */
export function signXEdDsa(message: Uint8Array, privateKey: Hex): Hex {
  const { BASE, Fn } = ed25519.Point;
  const raw = bytesToNumberLE(key32(privateKey, "The private key"));
  const clamped = Fn.create(BigInt.asUintN(254, raw & ~7n) | (1n << 254n));

  // An X25519 public key has no sign, so the signer takes the scalar whose point is positive.
  const isNegative = BASE.multiply(clamped).x % 2n === 1n;
  const scalar = isNegative ? Fn.neg(clamped) : clamped;
  const publicKey = BASE.multiply(scalar).toBytes();

  const prefix = numberToBytesLE(2n ** 256n - 2n, 32);
  const random = crypto.getRandomValues(new Uint8Array(64));
  const nonce = hashToScalar(prefix, numberToBytesLE(scalar, 32), message, random);
  const commitment = BASE.multiply(nonce).toBytes();

  const challenge = hashToScalar(commitment, publicKey, message);
  const response = Fn.add(nonce, Fn.mul(challenge, scalar));
  return hex(concatBytes(commitment, numberToBytesLE(response, 32)));
}

/** Whether the owner of an X25519 public key signed a message. False for malformed keys and signatures. */
export function verifyXEdDsa(message: Uint8Array, signature: Hex, publicKey: Hex): boolean {
  const { Fp } = ed25519.Point;
  try {
    const u = Fp.fromBytes(hexToBytes(publicKey));
    const y = Fp.div(Fp.sub(u, 1n), Fp.add(u, 1n));
    return ed25519.verify(hexToBytes(signature), message, Fp.toBytes(y), { zip215: false });
  } catch {
    return false;
  }
}

function hashToScalar(...parts: Uint8Array[]): bigint {
  return ed25519.Point.Fn.create(bytesToNumberLE(sha512(concatBytes(...parts))));
}
