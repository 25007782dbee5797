import { readFileSync } from "node:fs";
import type { KeyAccount } from "@quorate/service/internal";
import { loadKeystore } from "./keystores.ts";

/**
 * Unlocks a key with a passphrase file that is read as UTF-8 whatever its encoding, including any byte order mark. Some
 * stored keys were encrypted with that reading, and open with nothing else.
 */
export async function unlockWithRawPassphrase(
  file: string,
  passphraseFile: string,
): Promise<{ readonly account: KeyAccount; readonly passphrase: string }> {
  const passphrase = readFileSync(passphraseFile, "utf8").split(/\r?\n/, 1)[0] as string;
  // Trying takes a second, so skip it if both decodings are the same.
  if (!/[\ufeff\ufffd\0]/.test(passphrase)) throw new TypeError("it read the same");
  return { account: await loadKeystore(file, passphrase), passphrase };
}
