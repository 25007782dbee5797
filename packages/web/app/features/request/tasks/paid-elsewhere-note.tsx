import type { OpenedJobs } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { count } from "../../../lib/format.ts";
import { Note } from "../../../ui/index.ts";

/** Why a batch has stopped before paying, and what paying would repeat. */
export function PaidElsewhereNote({ found: { jobIds, isComplete } }: { readonly found: OpenedJobs }): ReactNode {
  const jobs = count(jobIds.length, "job");

  return (
    <Note tone="warn">
      <p role="alert">
        {jobIds.length === 0
          ? "This browser couldn't check whether the remaining jobs were paid for in another browser, or after your backup. If they were, you'd pay for them again."
          : `This run's account has paid for ${jobs} that this run doesn't list. If the run went on in another browser, or after your backup, you'd pay for that work again.`}
      </p>
      {isComplete || jobIds.length === 0 ? undefined : <p>There may be more, because the search was incomplete.</p>}
      <p>
        Nothing more was paid here. To get those results, use the browser that paid for them, or restore a newer backup
        and replace this run with the file's.
      </p>
    </Note>
  );
}
