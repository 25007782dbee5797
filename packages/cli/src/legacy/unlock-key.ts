import { readFileSync } from "node:fs";
import type { KeyAccount } from "@quorate/service/internal";
import { loadKeystore } from "../account/keystores.ts";

/**
 * Unlocks a key file from the first release, which read a passphrase file always as UTF-8, and including any byte order
 * mark. Keys that it created from such a file open with nothing else.
 */
export async function unlockLegacyKey(
  file: string,
  passphraseFile: string,
): Promise<{ readonly account: KeyAccount; readonly passphrase: string }> {
  const passphrase = readFileSync(passphraseFile, "utf8").split(/\r?\n/, 1)[0] as string;
  // Trying takes a second, so skip it if both decodings are the same.
  if (!/[\ufeff\ufffd\0]/.test(passphrase)) throw new TypeError("it read the same");
  return { account: await loadKeystore(file, passphrase), passphrase };
}
