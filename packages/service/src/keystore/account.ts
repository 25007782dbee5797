import { hkdfSync } from "node:crypto";
import { type Hex, hexToBytes, type LocalAccount } from "viem";
import { fastAccount } from "./fast-account.ts";

/** An account that signs and derives secrets without exposing its private key. */
export type KeyAccount = LocalAccount & {
  /**
   * Derives a stable 32-byte secret from the key and a purpose, using unsalted HKDF-SHA256 (RFC 5869).
   *
   * @param purpose Such as `salts`. The HKDF info is `quorate/<purpose>/v1`.
   */
  deriveSecret(purpose: string): Uint8Array;
};

/** Creates an account from a 32-byte private key. */
export function keyAccountFrom(privateKey: Hex): KeyAccount {
  const account = fastAccount(privateKey);
  return Object.freeze({
    ...account,
    deriveSecret: (purpose: string): Uint8Array =>
      new Uint8Array(hkdfSync("sha256", hexToBytes(privateKey), new Uint8Array(0), `quorate/${purpose}/v1`, 32)),
  });
}
