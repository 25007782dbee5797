import type { OpenedLink } from "@quorate/sdk/internal/links";
import type { ReactNode } from "react";
import { useLinkJob } from "../data/links.ts";
import { routes } from "../routes.ts";
import { ButtonLink, Note } from "../ui/index.ts";
import { useOwnRuns } from "./own-runs.ts";

/** Points to this browser's job for a link, while the link doesn't show its result yet. */
export function UnpublishedJob({ opened: { link, results } }: { readonly opened: OpenedLink }): ReactNode {
  const { value: jobId } = useLinkJob(link.hash);
  const { findRun } = useOwnRuns();

  const last = jobId && findRun(jobId)?.attempts.at(-1);
  if (jobId === undefined || last === undefined) return undefined;

  const isPublished = results.some((result) => result.state === "found" && result.jobId === last.jobId);
  const hasFailed = last.end !== undefined && last.end.outcome !== "result";
  if (isPublished || hasFailed) return undefined;

  return (
    <Note tone="warn">
      <p>You've started a job for this link, and its result isn't published yet. Open it before you pay for another.</p>
      <ButtonLink isSmall href={routes.job(jobId)}>
        Open the job
      </ButtonLink>
    </Note>
  );
}
