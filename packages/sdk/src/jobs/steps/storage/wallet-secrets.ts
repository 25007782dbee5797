import { hasPrivateSignatures, isQuorateError } from "@quorate/core/internal";
import type { RequesterContext } from "../context.ts";
import { deriveRequesterSecrets } from "./derive-job-keys.ts";

/** The secrets that another machine with this wallet can derive too. Empty unless its signatures are private and stable. */
export async function getWalletSecrets({ client, secrets }: RequesterContext): Promise<readonly Uint8Array[]> {
  if (!hasPrivateSignatures(client.wallet)) return [];
  if (secrets.length > 0) return secrets;

  try {
    return await deriveRequesterSecrets(client);
  } catch (error) {
    if (!isQuorateError(error, "WALLET_NOT_DETERMINISTIC")) throw error;
    return [];
  }
}
