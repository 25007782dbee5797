import type { ReactNode } from "react";
import { useSession } from "../../connection/index.ts";
import { routes } from "../../routes.ts";
import { Connect } from "../../shell/connect.tsx";
import { FileDrop, Note, TextField } from "../../ui/index.ts";
import styles from "./questions.module.css";

/** Asks for a wallet, and says what for; nothing once one is connected on this network. */
export function NeedsWallet({ children }: { readonly children: ReactNode }): ReactNode {
  const { account } = useSession();
  if (account !== undefined) {
    if (!account.isOnWrongNetwork) return;
    return (
      <Note tone="warn">
        <p>Your wallet is on another network. Switch it above, then continue here.</p>
      </Note>
    );
  }
  return (
    <Note>
      <p>{children}</p>
      <Connect kind="primary" />
    </Note>
  );
}

/** Says that nobody can ask questions on this network. */
export function NoQueryMarket(): ReactNode {
  const { network } = useSession();
  return (
    <Note tone="warn">
      <p>
        You can't ask questions on {network.name}. Choose another network in <a href={routes.settings}>Settings</a>.
      </p>
    </Note>
  );
}

/** Whether the wallet can sign on this network now. */
export function useCanSign(): boolean {
  const { questions } = useSession();
  return questions?.wallet !== undefined;
}

/** Takes a text by paste or as a file. */
export function TextOrFile({
  label,
  hint,
  dropLabel,
  value,
  onChange,
  error,
  rows = 4,
}: {
  readonly label: string;
  readonly hint?: ReactNode;
  readonly dropLabel: string;
  readonly value: string;
  readonly onChange: (text: string) => void;
  readonly error?: string | undefined;
  readonly rows?: number;
}): ReactNode {
  return (
    <div className={styles.textOrFile}>
      <TextField label={label} hint={hint} rows={rows} value={value} onChange={onChange} error={error} />
      <FileDrop
        label={dropLabel}
        button="Choose a file"
        accept={[".json", "application/json"]}
        onFiles={([file]) => {
          if (file !== undefined) void file.text().then(onChange);
        }}
      />
    </div>
  );
}
