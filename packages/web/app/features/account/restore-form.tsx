import { type ReactNode, useState } from "react";
import type { NetworkConfig } from "../../../src/config.ts";
import { openBackup } from "../../data/backup-file.ts";
import { requestPersistence } from "../../data/persistence.ts";
import { type Entry, planRestore, type RestorePlan, restoreEntries } from "../../data/restore.ts";
import { decodeValue } from "../../data/value-text.ts";
import { count } from "../../lib/format.ts";
import { useTask } from "../../lib/use-task.ts";
import { Button, ErrorNote, Facts, FileDrop, Note, TextField, Wait } from "../../ui/index.ts";
import { EntryList } from "./entry-list.tsx";

type Mode = Parameters<typeof restoreEntries>[1];

/** Opens a backup, shows what it would change, and restores that. */
export default function RestoreForm({ onRestored }: { readonly onRestored: () => void }): ReactNode {
  const [file, setFile] = useState<File>();
  const [passphrase, setPassphrase] = useState("");
  const [plan, setPlan] = useState<RestorePlan>();
  const [restored, setRestored] = useState<number>();
  const { isBusy, error, run } = useTask();

  const open = async (): Promise<void> => {
    if (file !== undefined) setPlan(await planRestore(await openBackup(file, passphrase)));
  };

  const restore = async (entries: readonly Entry[], mode: Mode): Promise<void> => {
    requestPersistence();
    await restoreEntries(entries, mode);
    setRestored(entries.length);
    onRestored();

    const rest = plan && { ...plan, [mode === "add" ? "add" : "differs"]: [] };
    setPlan(rest && rest.add.length + rest.differs.length > 0 ? rest : undefined);
    setFile(undefined);
    setPassphrase("");
  };

  return (
    <div className="stack">
      <FileDrop
        label={file === undefined ? "Drop the exported file here" : file.name}
        button="Choose the file"
        accept={[".json", "application/json"]}
        onFiles={([chosen]) => {
          setFile(chosen);
          setPlan(undefined);
          setRestored(undefined);
        }}
      />
      <TextField label="Its passphrase" type="password" value={passphrase} onChange={setPassphrase} />
      <div className="row">
        <Button isDisabled={file === undefined || passphrase === "" || isBusy} onPress={() => void run(open)}>
          Open the file
        </Button>
        {isBusy ? <Wait>Opening the file</Wait> : undefined}
      </div>
      {error ? <ErrorNote error={error} /> : undefined}
      {restored === undefined ? undefined : (
        <Note tone="good">
          <p>{`${count(restored, "record is", "records are")} in this browser now.`}</p>
        </Note>
      )}
      {plan === undefined || (restored !== undefined && plan.add.length === 0) ? undefined : (
        <Additions plan={plan} isBusy={isBusy} onAdd={() => void run(() => restore(plan.add, "add"))} />
      )}
      {plan === undefined || plan.differs.length === 0 ? undefined : (
        <Note tone="warn">
          <p>
            These differ from what's here. If you replace a newer one, this browser may forget that you paid for a job,
            or trust someone again. Only go ahead if you know the file is newer.
          </p>
          <EntryList entries={plan.differs} />
          <Button
            kind="danger"
            isSmall
            isDisabled={isBusy}
            onPress={() => void run(() => restore(plan.differs, "replace"))}
          >
            Replace them with the file's
          </Button>
        </Note>
      )}
    </div>
  );
}

function Additions({
  plan: { add, kept, damaged },
  isBusy,
  onAdd,
}: {
  readonly plan: RestorePlan;
  readonly isBusy: boolean;
  readonly onAdd: () => void;
}): ReactNode {
  const listed = add.find(({ section, name }) => section === "settings" && name === "networks");
  const networks = listed === undefined ? [] : (decodeValue(listed.text) as readonly NetworkConfig[]);

  return (
    <>
      <Facts
        rows={[
          ["New here", count(add.length, "record")],
          ["Already here", count(kept.length, "record")],
          ["Unreadable", count(damaged.length, "record")],
          ...(networks.length === 0 ? [] : [["Networks", networks.map(({ name }) => name).join(", ")] as const]),
        ]}
      />
      <p className="soft small">
        Only restore a file that you made yourself. It can choose your network and providers, and whoever made it knows
        its keys.
      </p>
      <div className="row">
        <Button isDisabled={add.length === 0 || isBusy} onPress={onAdd}>
          Add what is new
        </Button>
        {add.length === 0 ? <span className="soft small">The file holds nothing new.</span> : undefined}
      </div>
    </>
  );
}
