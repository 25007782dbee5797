import { isQuorateError } from "@quorate/core";
import { type ReactNode, useState } from "react";
import { MIN_PASSPHRASE_LENGTH, readRecords } from "../data/backup.ts";
import { exportBackup } from "../data/backup-file.ts";
import { withBackupNote } from "../data/paying-seeds.ts";
import { requestPersistence } from "../data/persistence.ts";
import { saveText } from "../lib/save.ts";
import { useTask } from "../lib/use-task.ts";
import { Button, ErrorNote, Note, TextField, Wait } from "../ui/index.ts";

type Saved = { readonly hasForms: boolean };

type Props = {
  /** Shown until the file is saved. */
  readonly children?: ReactNode;
  /** What to do after that. With it, the form is gone once it has been used. */
  readonly next?: string;
};

/** Saves all that this browser has to an encrypted file. */
export default function BackupForm({ children, next }: Props): ReactNode {
  const [passphrase, setPassphrase] = useState("");
  const [again, setAgain] = useState("");
  const [saved, setSaved] = useState<Saved>();
  const { isBusy, error, run } = useTask();
  const isLong = passphrase.length >= MIN_PASSPHRASE_LENGTH;

  const save = async (): Promise<void> => {
    requestPersistence();
    setSaved(undefined);
    setSaved(await withBackupNote(() => saveBackup(passphrase)));
    setPassphrase("");
    setAgain("");
  };

  const done = saved && (
    <Note tone="good">
      <p>quorate-keys.json is in your downloads. Keep the passphrase somewhere else.</p>
      {saved.hasForms ? undefined : <p>Your jobs' forms and data files were too large, so they aren't in it.</p>}
      {next && <p>{next}</p>}
    </Note>
  );
  if (done && next) return done;

  return (
    <div className="stack">
      {children}
      <p>Only this passphrase opens the file, and nobody can reset it.</p>
      <TextField
        label="Passphrase for the file"
        type="password"
        value={passphrase}
        onChange={setPassphrase}
        hint={`${MIN_PASSPHRASE_LENGTH} characters or more. Several words are best.`}
      />
      <TextField
        label="Repeat the passphrase"
        type="password"
        value={again}
        onChange={setAgain}
        error={again !== "" && again !== passphrase ? "The passphrases don't match." : undefined}
      />
      <div className="row">
        <Button isDisabled={!isLong || again !== passphrase || isBusy} onPress={() => void run(save)}>
          Export the keys
        </Button>
        {isBusy ? <Wait>Encrypting</Wait> : undefined}
      </div>
      {error ? <ErrorNote error={error} /> : undefined}
      {done}
    </div>
  );
}

async function saveBackup(passphrase: string): Promise<Saved> {
  const records = await readRecords();
  const save = async (drafts: typeof records.drafts): Promise<void> =>
    saveText("quorate-keys.json", await exportBackup({ ...records, drafts }, passphrase));

  try {
    await save(records.drafts);
    return { hasForms: true };
  } catch (error) {
    if (!isQuorateError(error, "BACKUP_TOO_LARGE")) throw error;
    // The user has those files anyway, and they mustn't keep the keys from being saved.
    await save({});
    return { hasForms: false };
  }
}
