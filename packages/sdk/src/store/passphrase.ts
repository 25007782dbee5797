import { scrypt } from "node:crypto";
import type { Passphrase } from "./sealed-records.ts";

/** A passphrase that is stretched once for each salt. */
export function toPassphrase(text: string): Passphrase {
  const keys = new Map<string, Promise<Uint8Array>>();
  return {
    isEmpty: text === "",
    stretch(n, salt) {
      const key = keys.get(`${n}/${salt}`) ?? deriveKey(text, n, Buffer.from(salt, "base64"));
      keys.set(`${n}/${salt}`, key);
      return key;
    },
  };
}

function deriveKey(passphrase: string, N: number, salt: Buffer): Promise<Uint8Array> {
  // scrypt needs 128 * N * r bytes.
  const cost = { N, r: 8, p: 1, maxmem: 2 * 128 * N * 8 };
  return new Promise((resolve, reject) => {
    scrypt(passphrase.normalize("NFKC"), salt, 32, cost, (error, key) => (error ? reject(error) : resolve(key)));
  });
}
