import { hasPrivateSignatures, isQuorateError } from "@quorate/core/internal";
import { listSecrets, type RequesterContext } from "../context.ts";
import { deriveRequesterSecrets } from "./derive-job-keys.ts";

/** The secrets that another machine with this wallet can derive too. Empty unless its signatures are private and stable. */
export async function getWalletSecrets(context: RequesterContext): Promise<readonly Uint8Array[]> {
  const [{ client }, secrets] = [context, listSecrets(context)];
  if (!hasPrivateSignatures(client.wallet)) return [];
  if (secrets.length > 0) return secrets;

  try {
    return await deriveRequesterSecrets(client);
  } catch (error) {
    if (!isQuorateError(error, "WALLET_NOT_DETERMINISTIC")) throw error;
    return [];
  }
}
