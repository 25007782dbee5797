import { requirePrivateSignatures } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { deriveRequesterSecrets } from "@quorate/sdk/steps";
import { useSyncExternalStore } from "react";
import { useSession } from "./session-provider.tsx";

/** Unlocked requester secrets, kept in memory only. New jobs use the first. */
const secrets = new Map<string, readonly Uint8Array[]>();
const listeners = new Set<() => void>();

function keyOf({ chainId, market, wallet }: MarketClient): string {
  return [chainId, market, wallet?.account?.address ?? ""].join("/").toLowerCase();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/**
 * The secrets that job keys may be derived from. Undefined until {@link unlockSecret} is called.
 *
 * @returns That of new jobs, then those that stored jobs may have.
 */
export function useSecrets(): readonly Uint8Array[] | undefined {
  const { jobs } = useSession();
  return useSyncExternalStore(subscribe, () => secrets.get(keyOf(jobs)));
}

/** The secret that keys of new jobs are derived from, once {@link unlockSecret} was called on this page. */
export function useSecret(): Uint8Array | undefined {
  return useSecrets()?.[0];
}

/**
 * Derives the secret from a wallet signature. The wallet signs twice, to show that its signatures are deterministic.
 *
 * @throws FatalError `SIGNATURE_NOT_PRIVATE`, `WALLET_NOT_DETERMINISTIC`, `WALLET_MISSING`.
 */
export async function unlockSecret(client: MarketClient): Promise<void> {
  if (client.wallet !== undefined) requirePrivateSignatures(client.wallet);
  secrets.set(keyOf(client), await deriveRequesterSecrets(client));
  for (const listener of listeners) listener();
}
