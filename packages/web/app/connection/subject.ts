import { FatalError, requirePrivateSignatures } from "@quorate/core/internal";
import { deriveSubjectSecret, recoverSubjectSecret, type TypedDataSigner } from "@quorate/proofs/internal";
import { createSubject, type SubjectClient } from "@quorate/sdk/queries";
import { useCallback, useMemo, useSyncExternalStore } from "react";
import { type Address, type Hex, isAddressEqual } from "viem";
import { subjectStore } from "../data/query-stores.ts";
import type { RecoverySlot, StoredRecoveryKeys } from "../data/recovery-keys.ts";
import { useSetting } from "../data/settings.ts";
import { useDomains } from "./names.tsx";
import { useSession } from "./session-provider.tsx";
import { knownVerifiers } from "./verifiers.ts";

/** Unlocked subject secrets, by account and data provider. They're kept in memory only. */
const secrets = new Map<string, Uint8Array>();
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** A data provider as a subject knows it. */
export type SubjectDomain = {
  readonly provider: Address;
  /** Base URL of its agent. */
  readonly url: string;
};

/** A subject's client for one provider. */
export type SubjectAtProvider = {
  /** Undefined until {@link unlock} was called on this page. */
  readonly subject: SubjectClient | undefined;
  /** Creates the client for another secret, without unlocking it. */
  readonly createClient: (secret: Uint8Array | undefined) => SubjectClient | undefined;
  /** The recovery key that this browser has for the provider and the connected account. */
  readonly recoveryKey: string | undefined;
  /** Where that key is stored. */
  readonly slot: RecoverySlot;
  /** Whether `recoveryKey` was read yet. */
  readonly isLoaded: boolean;
  /**
   * Opens the records with a recovery key. Without one, the wallet signs twice.
   *
   * @throws FatalError `RECOVERY_KEY_INVALID`, `WALLET_MISSING`, `SIGNATURE_NOT_PRIVATE`, `WALLET_NOT_DETERMINISTIC`.
   */
  readonly unlock: (recoveryKey?: string) => Promise<void>;
  /** Closes the records, and removes the slot's recovery keys from this browser. */
  readonly forget: () => Promise<void>;
};

/** Creates the client for a secret. It returns undefined without a secret or a query market. */
function useSubjectFactory(
  { provider, url }: SubjectDomain,
  dataset?: Hex,
): (secret: Uint8Array | undefined) => SubjectClient | undefined {
  const { questions, network } = useSession();
  return useCallback(
    (secret) => {
      if (secret === undefined || questions === undefined) return;
      return createSubject({
        client: questions,
        secret,
        provider,
        providerUrl: url,
        dataset,
        store: subjectStore,
        verifiers: knownVerifiers(network),
      });
    },
    [questions, provider, url, dataset, network],
  );
}

/**
 * The visitor as a subject at a provider.
 *
 * @param dataset - Default: the provider's only dataset.
 */
export function useSubject(domain: SubjectDomain, dataset?: Hex): SubjectAtProvider {
  const { questions, account, networkKey } = useSession();
  const key = `${account?.address ?? ""}/${domain.provider}`.toLowerCase();
  const secret = useSyncExternalStore(subscribe, () => secrets.get(key));
  const createClient = useSubjectFactory(domain, dataset);
  const subject = useMemo(() => createClient(secret), [createClient, secret]);
  const slot: RecoverySlot = `recovery-key/${networkKey}/${key}`;
  const stored = useSetting<StoredRecoveryKeys>(slot);

  const deriveFromWallet = (): Promise<Uint8Array> => {
    const wallet = questions?.wallet;
    if (wallet?.account === undefined) {
      throw new FatalError(
        "WALLET_MISSING",
        "Your key for this data provider comes from your wallet's signature. Connect it on this network first.",
      );
    }
    requirePrivateSignatures(wallet, "Use a recovery key.");
    return deriveSubjectSecret(wallet as unknown as TypedDataSigner, domain.provider);
  };

  const unlock = async (recoveryKey?: string): Promise<void> => {
    const unlocked = recoveryKey === undefined ? await deriveFromWallet() : recoverSubjectSecret(recoveryKey);
    secrets.set(key, unlocked);
    for (const listener of listeners) listener();
  };

  const forget = async (): Promise<void> => {
    await stored.write(undefined);
    secrets.clear();
    for (const listener of listeners) listener();
  };

  return { subject, createClient, recoveryKey: stored.value?.key, slot, isLoaded: stored.isLoaded, unlock, forget };
}

/** Data providers that a person may have records at. */
export function useSubjectDomains(): {
  readonly domains: readonly SubjectDomain[];
  /** A configured data provider hasn't responded yet. */
  readonly isWaiting: boolean;
  /** Remembers a provider by the address and URL that the person trusts. */
  readonly remember: (domain: SubjectDomain) => Promise<void>;
} {
  const { networkKey } = useSession();
  const configured = useDomains();
  const own = useSetting<readonly SubjectDomain[]>(`subject/${networkKey}`);
  const domains = useMemo(() => {
    const added = own.value ?? [];
    const listed = configured.flatMap(({ url, info }) =>
      info === undefined ? [] : [{ provider: info.provider, url }],
    );
    return [...added, ...listed.filter(({ provider }) => !added.some((one) => isAddressEqual(one.provider, provider)))];
  }, [own.value, configured]);
  return {
    domains,
    isWaiting: !own.isLoaded || configured.some(({ info, error }) => info === undefined && error === null),
    remember: (domain) =>
      own.write([...(own.value ?? []).filter((one) => !isAddressEqual(one.provider, domain.provider)), domain]),
  };
}
