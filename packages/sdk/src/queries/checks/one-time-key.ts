import { createDomainClient } from "@quorate/wire/internal";
import type { QueryDraft } from "../storage/record.ts";
import type { CheckClient } from "./types.ts";

const TIMEOUT_MS = 5_000;

/**
 * Tells the data provider when it may forget a check's one-time key, since it limits the open ones. Never throws: the
 * key of an unreachable provider just lasts its usual time.
 */
export async function expireKey(
  { fetch, logger }: CheckClient,
  { providerUrl, key }: QueryDraft,
  expiresInS = 0,
): Promise<void> {
  try {
    const provider = createDomainClient({ url: providerUrl, fetch, timeoutMs: TIMEOUT_MS });
    await provider.expireKey({ encryptionKey: key.key.encryptionKey, expiresInS });
  } catch (error) {
    logger?.info("check.key-kept", { providerUrl, error });
  }
}
