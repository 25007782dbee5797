import assert from "node:assert/strict";
import { test } from "node:test";
import { keccak256, numberToHex, zeroHash } from "viem";
import { encryptionPublicKey } from "./hpke.ts";
import { signXEdDsa, verifyXEdDsa } from "./xeddsa.ts";

const message = Uint8Array.of(1, 2, 3);

test("a signature only verifies with its own key and message", () => {
  for (let seed = 0; seed < 16; seed++) {
    const privateKey = keccak256(numberToHex(seed));
    const publicKey = encryptionPublicKey(privateKey);
    const signature = signXEdDsa(message, privateKey);

    assert.equal(verifyXEdDsa(message, signature, publicKey), true, `seed ${seed}`);
    assert.equal(verifyXEdDsa(Uint8Array.of(1, 2), signature, publicKey), false);
    assert.equal(verifyXEdDsa(message, signature, encryptionPublicKey(keccak256(privateKey))), false);
  }
});

test("rejects malformed and low-order keys", () => {
  for (const publicKey of [zeroHash, "0x01", `0x${"ff".repeat(32)}`, `0xec${"ff".repeat(30)}7f`] as const)
    assert.equal(verifyXEdDsa(message, `0x01${"00".repeat(63)}`, publicKey), false);
});
