import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense } from "react";
import { unlockSecret, useSecret, useSession } from "../../connection/index.ts";
import { count } from "../../lib/format.ts";
import { useTask } from "../../lib/use-task.ts";
import { SharedSignatures } from "../../parts/shared-signatures.tsx";
import { Button, Card, Disclosure, ErrorNote, Note, Wait } from "../../ui/index.ts";
import { EntryList } from "./entry-list.tsx";

/** Loaded lazily, because nothing else on the page needs the requester's client. */
const FoundJobs = lazy(() => import("./found-jobs.tsx"));
const BackupForm = lazy(() => import("../../parts/backup-form.tsx"));
const RestoreForm = lazy(() => import("./restore-form.tsx"));

/** Backs up and restores what this browser has, and reports what it can't read. */
export function KeysCard({ action }: { readonly action: string | null }): ReactNode {
  const {
    data: damaged = [],
    error,
    refetch,
  } = useQuery({
    queryKey: ["damaged records"],
    queryFn: async () => (await import("../../data/restore.ts")).listDamaged(),
    networkMode: "always",
  });

  return (
    <Card isPlain title="Keys in this browser">
      <div className="stack">
        <p className="soft">
          They open your results and answers, and hold the money of a test wallet or a run with many inputs. Anyone who
          uses this browser can use them, and clearing its data deletes them.
        </p>
        {error ? <ErrorNote error={error} /> : undefined}
        {damaged.length === 0 ? undefined : (
          <Note tone="bad">
            <p>
              {count(damaged.length, "entry", "entries")} can't be read. Restore them from a backup, or you can't open
              these results.
            </p>
            <EntryList entries={damaged} />
          </Note>
        )}
        <Disclosure title="Back them up to an encrypted file" isOpenAtFirst={action === "backup"}>
          <div className="stack">
            <p>
              The file also has your results' tables, your data, whom you trust or block, and your settings. Save a new
              one after new jobs.
            </p>
            <Suspense>
              <BackupForm />
            </Suspense>
          </div>
        </Disclosure>
        <Disclosure title="Restore them from a file" isOpenAtFirst={action === "restore"}>
          <Suspense>
            <RestoreForm onRestored={() => void refetch()} />
          </Suspense>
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
