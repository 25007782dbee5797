import { hkdfSync } from "node:crypto";
import { hasPrivateSignatures, isQuorateError, markSignaturesPrivate } from "@quorate/core/internal";
import type { WalletClient } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { deriveRequesterSecrets } from "../../jobs/steps/storage/derive-job-keys.ts";
import type { AccountFolder } from "./account-folders.ts";
import { isFromCommandLine } from "./account-store.ts";
import { getProtection, openFolderStore } from "./folder-store.ts";
import { peekAll } from "./upgrade-folder.ts";

/**
 * Derives the secrets that encrypt a connection's folder. Empty if the wallet can't provide any. A wallet that isn't known
 * to be private is only asked if a connection has already encrypted the folder under its signature.
 */
export async function deriveStoreSecrets(
  client: MarketClient,
  folder: AccountFolder,
  warn: (message: string) => void,
): Promise<readonly Uint8Array[]> {
  if (!hasPrivateSignatures(client.wallet)) {
    const records = await peekAll(openFolderStore(folder, { protection: "none" }));
    if (!records.some(({ found }) => getProtection(found) === "signature" && !isFromCommandLine(found))) return [];
    warn(
      `Keys in ${folder.path} are encrypted under a signature that others may see. Only those stored with a passphrase aren't.`,
    );
  }
  return await signSecrets(client);
}

/** Like {@link deriveStoreSecrets} for a shared store, which never relies on a signature that others may see. */
export async function derivePrivateSecrets(client: MarketClient): Promise<readonly Uint8Array[]> {
  return hasPrivateSignatures(client.wallet) ? await signSecrets(client) : [];
}

async function signSecrets(client: MarketClient): Promise<readonly Uint8Array[]> {
  try {
    const wallet = markSignaturesPrivate({ ...(client.wallet as WalletClient) });
    return await deriveRequesterSecrets({ ...client, wallet });
  } catch (error) {
    if (isQuorateError(error, "WALLET_NOT_DETERMINISTIC")) return [];
    throw error;
  }
}

/** The key that encrypts an account's folder, from the first of its secrets. */
export function toStoreKey(secret: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", secret, "", "quorate/sdk/key-store/v1", 32));
}
