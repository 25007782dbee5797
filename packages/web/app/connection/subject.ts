import { FatalError } from "@quorate/core";
import { deriveSubjectSecret, recoverSubjectSecret, type TypedDataSigner } from "@quorate/proofs";
import { createSubject, type SubjectClient } from "@quorate/sdk/queries";
import { useMemo, useSyncExternalStore } from "react";
import { type Address, type Hex, isAddressEqual } from "viem";
import { subjectStore } from "../data/query-stores.ts";
import { useSetting } from "../data/settings.ts";
import { knownVerifiers } from "./asker.ts";
import { useDomains } from "./names.tsx";
import { useSession } from "./session-provider.tsx";

/** Secrets of subjects that were unlocked on this page, by account and provider; they end with it. */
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
  /** The recovery key that this browser has for the provider. */
  readonly recoveryKey: string | undefined;
  /** Whether `recoveryKey` was read yet. */
  readonly isLoaded: boolean;
  /**
   * Opens the records with a recovery key, which this browser then keeps. Without one, the wallet signs twice.
   *
   * @throws FatalError `RECOVERY_KEY_INVALID`, `WALLET_MISSING`, `SIGNATURE_NOT_PRIVATE`, `WALLET_NOT_DETERMINISTIC`.
   */
  readonly unlock: (recoveryKey?: string) => Promise<void>;
  /** Closes the records, and removes the recovery key from this browser. */
  readonly forget: () => Promise<void>;
};

type StoredRecoveryKey = { readonly version: 1; readonly key: string };

/** The client for a secret. Undefined without a secret or a query market. */
export function useSubjectClient(
  { provider, url }: SubjectDomain,
  secret: Uint8Array | undefined,
  dataset?: Hex,
): SubjectClient | undefined {
  const { questions, network } = useSession();
  return useMemo(() => {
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
  }, [secret, questions, provider, url, dataset, network]);
}

/**
 * The visitor as a subject at a provider.
 *
 * @param dataset - Default: the provider's only dataset.
 */
export function useSubject(domain: SubjectDomain, dataset?: Hex): SubjectAtProvider {
  const { questions, account, networkKey } = useSession();
  const provider = domain.provider.toLowerCase();
  const key = `${account?.address ?? ""}/${provider}`.toLowerCase();
  const secret = useSyncExternalStore(subscribe, () => secrets.get(key));
  const subject = useSubjectClient(domain, secret, dataset);
  const stored = useSetting<StoredRecoveryKey>(`recovery-key/${networkKey}/${provider}`);

  const deriveFromWallet = (): Promise<Uint8Array> => {
    const wallet = questions?.wallet;
    if (wallet?.account === undefined) {
      throw new FatalError(
        "WALLET_MISSING",
        "Your key for this data provider comes from your wallet's signature. Connect it on this network first.",
      );
    }
    return deriveSubjectSecret(wallet as unknown as TypedDataSigner, domain.provider);
  };

  const unlock = async (recoveryKey?: string): Promise<void> => {
    const unlocked = recoveryKey === undefined ? await deriveFromWallet() : recoverSubjectSecret(recoveryKey);
    if (recoveryKey !== undefined) {
      await stored.write({ version: 1, key: recoveryKey });
      void navigator.storage?.persist?.();
    }
    secrets.set(key, unlocked);
    for (const listener of listeners) listener();
  };

  const forget = async (): Promise<void> => {
    await stored.write(undefined);
    secrets.clear();
    for (const listener of listeners) listener();
  };

  return { subject, recoveryKey: stored.value?.key, isLoaded: stored.isLoaded, unlock, forget };
}

/** Data providers that a person may have records at. */
export function useSubjectDomains(): {
  readonly domains: readonly SubjectDomain[];
  /** A provider of the configuration has not said yet who it is. */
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
