import { isQuorateError } from "@quorate/core";
import { type ReactNode, useState } from "react";
import { useSession } from "../../../connection/index.ts";
import type { SubjectAtProvider } from "../../../connection/subject.ts";
import { useTask } from "../../../lib/use-task.ts";
import { SharedSignatures } from "../../../parts/shared-signatures.tsx";
import { routes } from "../../../routes.ts";
import { Button, ErrorNote, TextField } from "../../../ui/index.ts";
import { NewKey } from "./new-key.tsx";
import { useRecoveryKeys } from "./use-recovery-keys.ts";

/** Takes a person's recovery key, or makes their first one. */
export default function RecoveryForm({
  label,
  canCreate,
  person,
  children,
}: {
  /** The button's label. */
  readonly label: string;
  readonly canCreate: boolean;
  readonly person: SubjectAtProvider;
  /** Beside the button. */
  readonly children: ReactNode;
}): ReactNode {
  const { account } = useSession();
  const { enter } = useRecoveryKeys(person);
  const [typed, setTyped] = useState("");
  const [isNew, setNew] = useState(false);
  const { isBusy, error, run } = useTask();
  const submit = (key: string): void => void run(() => enter(key));
  const hasTypo = isQuorateError(error, "RECOVERY_KEY_INVALID");
  const failure = error === undefined || hasTypo ? undefined : <ErrorNote error={error} />;
  if (isNew)
    return (
      <>
        <NewKey onSaved={submit} />
        {failure}
      </>
    );

  return (
    <>
      {canCreate ? (
        <div className="stack-tight">
          <p>New here, or lost your key? Make a recovery key, then enter a code from your data provider.</p>
          <div className="row">
            <Button onPress={() => setNew(true)}>Make a recovery key</Button>
          </div>
        </div>
      ) : undefined}
      <TextField
        label="Your recovery key"
        rows={2}
        value={typed}
        onChange={setTyped}
        hint="The 32 letters and digits that you saved. This browser keeps them."
        error={hasTypo ? "This isn't a recovery key, or it has a typo." : undefined}
      />
      <div className="row">
        <Button kind="primary" isDisabled={isBusy || typed.trim() === ""} onPress={() => submit(typed.trim())}>
          {label}
        </Button>
        {children}
      </div>
      {failure}
      {canCreate ? undefined : (
        <p className="soft small">
          No recovery key? Ask your data provider for a new code, and enter it under{" "}
          <a href={routes.records}>My records</a>.
        </p>
      )}
      {account?.signsPrivately === false && !account.isContract ? <SharedSignatures /> : undefined}
    </>
  );
}
