import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useEffect, useState } from "react";
import { unlockSecret, useSecret, useSession } from "../../connection/index.ts";
import {
  type BackedUp,
  backedUp,
  damagedRecords,
  type ImportPlan,
  importRecords,
  MIN_PASSPHRASE_LENGTH,
  planImport,
  readRecords,
} from "../../data/backup.ts";
import { onChange } from "../../data/db.ts";
import { count, formatInteger } from "../../lib/format.ts";
import { saveText } from "../../lib/save.ts";
import { useTask } from "../../lib/use-task.ts";
import { SharedSignatures } from "../../parts/shared-signatures.tsx";
import { Button, Card, Disclosure, ErrorNote, Facts, FileDrop, Note, TextField, Wait } from "../../ui/index.ts";

const titles: Readonly<Record<BackedUp, string>> = {
  jobs: "Jobs you requested",
  runs: "Their budgets and rounds",
  evidence: "Proof of who agreed on their results",
  queries: "Questions you asked",
  subjects: "What you consented to",
  purses: "Accounts that pay for runs",
  recoveryKeys: "Recovery keys for your records",
};

/** Loaded lazily, because nothing else on the page needs the requester's client. */
const FoundJobs = lazy(() => import("./found-jobs.tsx"));

/** Lists the keys in this browser, with controls to back them up and restore them. */
export function KeysCard(): ReactNode {
  const { data, error, refetch } = useQuery({ queryKey: ["records"], queryFn: readRecords });
  useEffect(
    () =>
      onChange(({ store }) => {
        if (store === "settings" || backedUp.some((name) => name === store)) void refetch();
      }),
    [refetch],
  );
  const damaged = data === undefined ? undefined : damagedRecords(data);
  const bad = backedUp.flatMap((store) => (damaged?.[store] ?? []).map((key) => `${titles[store]}: ${key}`));
  return (
    <Card isPlain title="Keys in this browser">
      <div className="stack">
        <p className="soft">
          They open your results and answers. Anyone who uses this browser can read them, and clearing its data deletes
          them. Your wallet's own money isn't affected.
        </p>
        {error ? <ErrorNote error={error} /> : undefined}
        {bad.length === 0 ? undefined : (
          <Note tone="bad">
            <p>
              {count(bad.length, "entry", "entries")} can't be read. Restore them from a backup, or you can't open these
              results.
            </p>
            <ul className="small">
              {bad.map((words) => (
                <li key={words}>
                  <code>{words}</code>
                </li>
              ))}
            </ul>
          </Note>
        )}
        <Disclosure title="Back them up to an encrypted file">
          <div className="stack">
            {data && (
              <Facts rows={backedUp.map((store) => [titles[store], formatInteger(Object.keys(data[store]).length)])} />
            )}
            <Export />
          </div>
        </Disclosure>
        <Disclosure title="Restore them from a file">
          <Import />
        </Disclosure>
        <Unlock />
      </div>
    </Card>
  );
}

function Unlock(): ReactNode {
  const { jobs, account } = useSession();
  const secret = useSecret();
  const { isBusy: isAsking, error, run } = useTask();
  if (account === undefined || account.isContract === true) return;
  if (account.signsPrivately === false) return <SharedSignatures />;
  return (
    <div className="stack-tight">
      <p className="soft small">
        If a job's keys came from your wallet, you can open it here too. Your wallet asks you to sign the same message
        twice, for free. Never sign it on another site, which could then read all of these jobs.
      </p>
      {secret === undefined ? (
        <div className="row">
          <Button
            isSmall
            isDisabled={isAsking || !account.signsPrivately || jobs.wallet === undefined}
            onPress={() => void run(() => unlockSecret(jobs))}
          >
            Derive keys from my wallet
          </Button>
          {isAsking ? <Wait>Waiting for your wallet to sign the same message twice</Wait> : undefined}
        </div>
      ) : (
        <Suspense fallback={<Wait>Looking for your jobs on the chain</Wait>}>
          <FoundJobs />
        </Suspense>
      )}
      {error ? <ErrorNote error={error} /> : undefined}
    </div>
  );
}

function Export(): ReactNode {
  const [passphrase, setPassphrase] = useState("");
  const [again, setAgain] = useState("");
  const { isBusy, error, run } = useTask();
  const [isDone, setDone] = useState(false);
  const isLong = passphrase.length >= MIN_PASSPHRASE_LENGTH;
  const save = (): Promise<void> => {
    setDone(false);
    return run(async () => {
      const { exportBackup } = await import("../../data/backup-file.ts");
      saveText("quorate-keys.json", await exportBackup(await readRecords(), passphrase));
      setDone(true);
      setPassphrase("");
      setAgain("");
    });
  };
  return (
    <div className="stack">
      <p>Only this passphrase opens the file, and nobody can reset it.</p>
      <div className="grid-2">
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
      </div>
      <div className="row">
        <Button isDisabled={!isLong || again !== passphrase || isBusy} onPress={() => void save()}>
          Export the keys
        </Button>
        {isBusy ? <Wait>Encrypting</Wait> : undefined}
      </div>
      {error ? <ErrorNote error={error} /> : undefined}
      {isDone ? (
        <Note tone="good">
          <p>quorate-keys.json is in your downloads. Keep the passphrase somewhere else.</p>
        </Note>
      ) : undefined}
    </div>
  );
}

function Import(): ReactNode {
  const [file, setFile] = useState<File>();
  const [passphrase, setPassphrase] = useState("");
  const [plan, setPlan] = useState<ImportPlan>();
  const { isBusy, error, run } = useTask();
  const [done, setDone] = useState<string>();
  const open = (chosen: File): Promise<void> =>
    run(async () => {
      const { openBackup } = await import("../../data/backup-file.ts");
      setPlan(planImport(await openBackup(chosen, passphrase), await readRecords()));
    });
  const take = (entries: ImportPlan["add"]): Promise<void> =>
    run(async () => {
      await importRecords(entries);
      setDone(`${count(entries.length, "record is", "records are")} in this browser now.`);
      setPlan(undefined);
      setFile(undefined);
      setPassphrase("");
    });
  return (
    <div className="stack">
      <FileDrop
        label={file === undefined ? "Drop the exported file here" : file.name}
        button="Choose the file"
        accept={[".json", "application/json"]}
        onFiles={([chosen]) => {
          setFile(chosen);
          setPlan(undefined);
          setDone(undefined);
        }}
      />
      <TextField label="Its passphrase" type="password" value={passphrase} onChange={setPassphrase} />
      <div className="row">
        <Button
          isDisabled={file === undefined || passphrase === "" || isBusy}
          onPress={() => {
            if (file !== undefined) void open(file);
          }}
        >
          Open the file
        </Button>
        {isBusy ? <Wait>Opening the file</Wait> : undefined}
      </div>
      {error ? <ErrorNote error={error} /> : undefined}
      {done === undefined ? undefined : (
        <Note tone="good">
          <p>{done}</p>
        </Note>
      )}
      {plan === undefined ? undefined : <Plan plan={plan} isBusy={isBusy} onTake={(entries) => void take(entries)} />}
    </div>
  );
}

function Plan({
  plan: { add, same, differs, damaged },
  isBusy,
  onTake,
}: {
  readonly plan: ImportPlan;
  readonly isBusy: boolean;
  readonly onTake: (entries: ImportPlan["add"]) => void;
}): ReactNode {
  return (
    <div className="stack">
      <Facts
        rows={[
          ["New here", count(add.length, "record")],
          ["Already here", count(same.length, "record")],
          ["Different here", count(differs.length, "record")],
          ["Unreadable", count(damaged.length, "record")],
        ]}
      />
      <div className="row">
        <Button isDisabled={add.length === 0 || isBusy} onPress={() => onTake(add)}>
          Add what is new
        </Button>
        {add.length === 0 ? <span className="soft small">The file holds nothing new.</span> : undefined}
      </div>
      {differs.length === 0 ? undefined : (
        <Note tone="warn">
          <p>
            {count(differs.length, "record")} of the file {differs.length === 1 ? "is" : "are"} different from what's
            here. If you replace a newer record, this browser may forget that you paid for a job. Only go ahead if you
            know the file is newer.
          </p>
          <ul className="small">
            {differs.map(({ store, key }) => (
              <li key={key}>
                {titles[store]}: <code>{key}</code>
              </li>
            ))}
          </ul>
          <Button kind="danger" isSmall isDisabled={isBusy} onPress={() => onTake(differs)}>
            Replace them with the file's
          </Button>
        </Note>
      )}
    </div>
  );
}
