import { hkdfSync } from "node:crypto";
import { join } from "node:path";
import { hasPrivateSignatures, isQuorateError, markSignaturesPrivate } from "@quorate/core/internal";
import type { WalletClient } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { deriveRequesterSecrets } from "../jobs/steps/storage/derive-job-keys.ts";
import { needsKey, sealedFiles } from "../store/sealed-files.ts";

/**
 * Derives the secrets that encrypt a connection's folder. Empty if the wallet can't provide any.
 * A wallet that isn't known to be private is only asked if the folder is already encrypted under its signature.
 */
export async function deriveStoreSecrets(
  client: MarketClient,
  directory: string,
  warn: (message: string) => void,
): Promise<readonly Uint8Array[]> {
  if (!hasPrivateSignatures(client.wallet)) {
    if (!(await needsSignature(directory))) return [];
    warn(
      `The keys in ${directory} are encrypted under a signature that others may see. ` +
        "For new jobs, pass a passphrase and another directory.",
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

/** The key that encrypts a connection's folder, from the first of its secrets. */
export function toStoreKey(secret: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", secret, "", "quorate/sdk/key-store/v1", 32));
}

async function needsSignature(directory: string): Promise<boolean> {
  const jobs = sealedFiles({ directory: join(directory, "jobs"), what: "job" });
  const queries = sealedFiles({ directory: join(directory, "queries"), what: "query" });
  return (await needsKey(jobs)) || (await needsKey(queries));
}
