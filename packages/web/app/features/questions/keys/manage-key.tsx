import { recoverSubjectSecret } from "@quorate/proofs";
import { type ReactNode, useMemo, useState } from "react";
import { type SubjectDomain, useSubject } from "../../../connection/subject.ts";
import { useTask } from "../../../lib/use-task.ts";
import { Button, Disclosure, ErrorNote, Note } from "../../../ui/index.ts";
import { Enroll } from "../records/enroll.tsx";
import { NewKey } from "./new-key.tsx";
import { ShownKey } from "./shown-key.tsx";
import { useRecoveryKeys } from "./use-recovery-keys.ts";

/** Shows, removes or replaces a person's key. The old key stays in use until the data provider has taken the new one. */
export default function ManageKey({ domain }: { readonly domain: SubjectDomain }): ReactNode {
  const person = useSubject(domain);
  const { recoveryKey, createClient, forget } = person;
  const { others, activate } = useRecoveryKeys(person);
  const [newKey, setNewKey] = useState<string>();
  const secret = useMemo(() => (newKey === undefined ? undefined : recoverSubjectSecret(newKey)), [newKey]);
  const successor = useMemo(() => createClient(secret), [createClient, secret]);
  const { error, run } = useTask();
  const isReplaced = newKey !== undefined && newKey === recoveryKey;
  return (
    <>
      {recoveryKey === undefined ? undefined : (
        <Disclosure title="See my recovery key">
          <div className="stack">
            <ShownKey recoveryKey={recoveryKey} />
            {others.length === 0 ? undefined : (
              <p>Your other recovery keys may still open records that aren't shown here:</p>
            )}
            {others.map((key) => (
              <code key={key} translate="no">
                {key}
              </code>
            ))}
            <div className="row">
              <Button kind="danger" isSmall onPress={() => void run(forget)}>
                {others.length === 0 ? "Remove it from this browser" : "Remove them all from this browser"}
              </Button>
            </div>
          </div>
        </Disclosure>
      )}
      {isReplaced ? (
        <Note tone="good">
          <p>
            Your old key no longer opens the records shown here. If some are missing, enter a new code for those too.
            Give your new link to anyone who may ask about you.
          </p>
        </Note>
      ) : (
        <Disclosure title="Replace my key">
          <div className="stack">
            <p>
              Do this if someone may have your key, or if your wallet ever unlocked your records over WalletConnect.
              First ask your data provider for a new code.
            </p>
            {newKey === undefined || successor === undefined ? (
              <NewKey onSaved={setNewKey} />
            ) : (
              <Enroll subject={successor} onEnrolled={() => void run(() => activate(newKey))} />
            )}
          </div>
        </Disclosure>
      )}
      {error === undefined ? undefined : <ErrorNote error={error} />}
    </>
  );
}
