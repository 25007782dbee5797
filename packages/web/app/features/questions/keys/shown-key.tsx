import type { ReactNode } from "react";
import { CopyButton } from "../../../ui/index.ts";
import styles from "./shown-key.module.css";

/** A recovery key, to write down or copy. */
export function ShownKey({ recoveryKey }: { readonly recoveryKey: string }): ReactNode {
  return (
    <>
      <p>Write this recovery key down, or put it in your password manager. You need it on a new phone or computer.</p>
      <div className={styles.key}>
        <code translate="no">{recoveryKey}</code>
        <CopyButton text={recoveryKey} label="Copy the recovery key" />
      </div>
      <p className="soft small">
        Anyone who has it, or who uses this browser, can read your records and agree for you. Never give it to anyone,
        not even your data provider.
      </p>
    </>
  );
}
