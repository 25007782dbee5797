import { join } from "node:path";
import { hasPrivateSignatures, isQuorateError, requirePrivateSignatures } from "@quorate/core";
import type { MarketClient } from "../client.ts";
import { sealedFiles } from "../internal/sealed-files.ts";
import { deriveRequesterSecrets } from "../requester/derive-job-keys.ts";

/**
 * Derives the secrets that encrypt a connection's folder. Empty if the wallet can't provide any.
 *
 * @throws FatalError `SIGNATURE_NOT_PRIVATE` if the folder needs a signature that others may see.
 */
export async function deriveStoreSecrets(client: MarketClient, directory: string): Promise<readonly Uint8Array[]> {
  if (!hasPrivateSignatures(client.wallet) && !(await needsSignature(directory))) return [];
  requirePrivateSignatures(
    client.wallet,
    `The keys in ${directory} are encrypted under such a signature. To open them anyway, pass ` +
      "markSignaturesPrivate(wallet). For new jobs, pass a passphrase and another directory.",
  );

  try {
    return await deriveRequesterSecrets(client);
  } catch (error) {
    if (isQuorateError(error, "WALLET_NOT_DETERMINISTIC")) return [];
    throw error;
  }
}

async function needsSignature(directory: string): Promise<boolean> {
  const jobs = sealedFiles({ directory: join(directory, "jobs"), what: "job" });
  const queries = sealedFiles({ directory: join(directory, "queries"), what: "query" });
  return (await jobs.needsKey()) || (await queries.needsKey());
}
