import { generateRecoveryKey } from "@quorate/proofs/internal";
import { type ReactNode, useState } from "react";
import { Button, Checkbox } from "../../../ui/index.ts";
import { ShownKey } from "./shown-key.tsx";

/** Makes a recovery key, and hands it on once the person has saved it. */
export function NewKey({ onSaved }: { readonly onSaved: (recoveryKey: string) => void }): ReactNode {
  const [recoveryKey] = useState(generateRecoveryKey);
  const [isSaved, setSaved] = useState(false);
  return (
    <div className="stack">
      <ShownKey recoveryKey={recoveryKey} />
      <Checkbox isSelected={isSaved} onChange={setSaved}>
        I've saved it outside this device.
      </Checkbox>
      <div className="row">
        <Button kind="primary" isDisabled={!isSaved} onPress={() => onSaved(recoveryKey)}>
          Use this key
        </Button>
      </div>
    </div>
  );
}
