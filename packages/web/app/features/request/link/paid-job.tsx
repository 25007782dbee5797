import type { PaidJobs } from "@quorate/sdk/internal/links";
import type { ReactNode } from "react";
import { unlockSecret, useSecret, useSession } from "../../../connection/index.ts";
import { saveLinkJob } from "../../../data/links.ts";
import { useTask } from "../../../lib/use-task.ts";
import { useOwnRuns } from "../../../parts/own-runs.ts";
import { routes } from "../../../routes.ts";
import { Button, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { showPurchase } from "../checkout/use-submission.ts";
import type { DraftLink } from "../draft.ts";
import { deleteDraft, loadJobForm, saveJobForm } from "../draft-store.ts";
import type { StoredDraft } from "../use-draft.ts";

/** Leads to the job that the account has paid for with this data, in any browser or program. */
export function PaidJob({
  stored,
  link,
  job: { jobId, hidesData },
}: {
  readonly stored: StoredDraft;
  readonly link: DraftLink;
  readonly job: NonNullable<PaidJobs["same"]>;
}): ReactNode {
  const { findRun } = useOwnRuns();
  const { run, isBusy, error } = useTask();
  const firstId = findRun(jobId)?.attempts[0]?.jobId ?? jobId;

  // The job's page publishes its result on the link that its form has.
  const open = async (): Promise<void> => {
    if ((await loadJobForm(firstId))?.draft.link === undefined) {
      const draft = { ...stored.draft, link: { ...link, showsData: link.showsData ?? !hidesData } };
      await saveJobForm(firstId, { draft, files: stored.files });
    }
    await saveLinkJob(link.hash, firstId);
    await stored.flush();
    await deleteDraft();
    showPurchase(routes.job(firstId));
  };

  return (
    <Note tone="warn">
      <p>You've already paid for a job with this data. Its result isn't on the link yet.</p>
      {error !== undefined && <ErrorNote error={error} />}
      <Button isSmall isDisabled={isBusy} onPress={() => void run(open)}>
        Open the job
      </Button>
    </Note>
  );
}

/** The command line and the SDK derive a link's job keys from the wallet. */
export function DeriveJobKeys(): ReactNode {
  const { jobs, account } = useSession();
  const secret = useSecret();
  const { run, isBusy, error } = useTask();
  if (!account?.signsPrivately || secret !== undefined) return undefined;
  if (isBusy) return <Wait>Waiting for your wallet to sign the same message twice</Wait>;

  return (
    <div>
      {error !== undefined && <ErrorNote error={error} />}
      <Button isSmall onPress={() => void run(() => unlockSecret(jobs))}>
        Open it with my wallet
      </Button>
    </div>
  );
}
