import assert from "node:assert/strict";
import { test } from "node:test";
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { sha256 as portableSha256 } from "@noble/hashes/sha2.js";
import fc from "fast-check";
import { messageCipher, sha256 } from "./bulk-crypto.ts";

const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const anyBytes = fc.uint8Array({ maxLength: 300, size: "max" });

for (const [where, builtin] of [
  ["in Node", process.getBuiltinModule],
  ["in a browser", () => undefined],
] as const) {
  test(`hash and cipher match @noble, and reject modified or truncated input: ${where}`, (t) => {
    t.mock.method(process, "getBuiltinModule", builtin);
    const property = fc.property(bytes(32), bytes(12), anyBytes, anyBytes, fc.nat(), (key, nonce, aad, text, n) => {
      assert.deepEqual(sha256(text), portableSha256(text));
      const sealed = messageCipher(key, nonce, aad).encrypt(text);
      assert.deepEqual(sealed, chacha20poly1305(key, nonce, aad).encrypt(text));
      assert.deepEqual(messageCipher(key, nonce, aad).decrypt(sealed), text);
      const at = n % sealed.length;
      for (const wrong of [sealed.with(at, (sealed[at] as number) ^ 1), sealed.subarray(0, at)])
        assert.throws(() => messageCipher(key, nonce, aad).decrypt(wrong));
      assert.throws(() => messageCipher(key, nonce, Uint8Array.of(...aad, 0)).decrypt(sealed));
    });
    const empty = new Uint8Array();
    fc.assert(property, { seed: 1, examples: [[new Uint8Array(32), new Uint8Array(12), empty, empty, 12]] });
  });
}
