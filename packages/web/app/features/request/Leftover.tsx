import type { JobRecord } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import { jobStore } from "../../data/stores.ts";
import { routes } from "../../routes.ts";
import { Button, ButtonLink, ErrorNote, Note } from "../../ui/index.ts";
import type { StoredDraft } from "./useDraft.ts";

/** Leads to the job that the stored form became, or gives the form back. */
export function Leftover({
  stored,
  record,
  onDiscarded,
}: {
  readonly stored: StoredDraft;
  readonly record: JobRecord;
  readonly onDiscarded?: () => void;
}): ReactNode {
  const isPublished = record.publishedAt !== undefined;
  const [failure, setFailure] = useState<unknown>();
  const begin = async (): Promise<void> => {
    try {
      if (!isPublished) await jobStore.delete(record.jobId);
      if (isPublished) await stored.clear();
      else stored.change({ nonce: undefined });
      onDiscarded?.();
    } catch (thrown) {
      setFailure(thrown);
    }
  };
  return (
    <div className="stack">
      <Note tone={isPublished ? "good" : "warn"}>
        <p>
          {isPublished
            ? "Companies have your last job already."
            : "Your last job didn't reach anybody: this page was closed too early, or there was no connection. You haven't paid."}
        </p>
        <div className="row">
          <ButtonLink kind="primary" isSmall href={routes.job(record.jobId)}>
            {isPublished ? "Go to the job" : "Continue with it"}
          </ButtonLink>
          <Button isSmall onPress={() => void begin()}>
            {isPublished ? "Start a new one" : "Change it first"}
          </Button>
        </div>
      </Note>
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
    </div>
  );
}
