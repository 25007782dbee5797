import { recoverSubjectSecret } from "@quorate/proofs";
import type { SubjectAtProvider } from "../../../connection/subject.ts";
import { requestPersistence } from "../../../data/persistence.ts";
import { activateRecoveryKey, type StoredRecoveryKeys } from "../../../data/recovery-keys.ts";
import { useSetting } from "../../../data/settings.ts";

type RecoveryKeys = {
  /** The stored keys that aren't in use. */
  readonly others: readonly string[];
  /** Stores a key that the data provider has confirmed, and opens the records with it. */
  readonly activate: (key: string) => Promise<void>;
  /** Like `activate`, but asks the data provider first if the key would displace another. */
  readonly enter: (key: string) => Promise<void>;
};

/** Changes which recovery key this browser uses for a data provider. */
export function useRecoveryKeys({ recoveryKey, slot, unlock, createClient }: SubjectAtProvider): RecoveryKeys {
  const stored = useSetting<StoredRecoveryKeys>(slot);

  const activate = async (key: string): Promise<void> => {
    await activateRecoveryKey(slot, key);
    requestPersistence();
    await unlock(key);
  };

  const enter = async (typed: string): Promise<void> => {
    const key = typed.toUpperCase();
    const secret = recoverSubjectSecret(key);
    if (recoveryKey !== undefined && recoveryKey !== key) await createClient(secret)?.enrol({});
    await activate(key);
  };

  return { others: stored.value?.others ?? [], activate, enter };
}
