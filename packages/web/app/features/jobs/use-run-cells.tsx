import { getRunCost } from "@quorate/sdk/internal/jobs";
import type { ComponentProps, ReactNode } from "react";
import type { Address } from "viem";
import { AddressName, Amount, useSession } from "../../connection/index.ts";
import { JobRequester } from "../../parts/job-requester.tsx";
import { JobLink, JobStatusCell, type JobTable } from "../../parts/job-table.tsx";
import { useOwnAccounts } from "../../parts/own-accounts.ts";
import { useFindBatch } from "../../parts/own-batches.ts";
import { useJobNames } from "../../parts/own-jobs.ts";
import { useOwnRuns } from "../../parts/own-runs.ts";
import { routes } from "../../routes.ts";
import { Badge } from "../../ui/index.ts";

/** Cells of the job table that show what only this browser knows: which jobs belong together, and which result was wrong. */
export function useRunCells(): NonNullable<ComponentProps<typeof JobTable>["cells"]> {
  const { findRun } = useOwnRuns();
  const findBatch = useFindBatch();
  const getName = useJobNames();
  const { account } = useSession();
  const accounts = useOwnAccounts(account?.address);
  return {
    job({ facts: { jobId, terms } }) {
      const batch = findBatch(jobId);
      if (batch !== undefined)
        return (
          <a style={{ overflowWrap: "anywhere" }} href={routes.tasks(batch.id)}>
            {getName(jobId) ?? batch.label}
          </a>
        );

      const run = findRun(jobId);
      if (run === undefined || run.attempts.length < 2) return <JobLink jobId={jobId} />;
      const cost = (
        <>
          {run.attempts.some(({ end }) => end?.pruned) ? "at most " : ""}
          <Amount value={getRunCost(run)} token={terms.token} />
        </>
      );

      const renderRound = (): ReactNode => {
        if (run.attempts[0]?.jobId === jobId) return <span className="soft small">First of two rounds</span>;

        if (run.attempts.at(-1)?.end === undefined)
          return <span className="soft small">Second round. The first cost {cost}</span>;

        return <span className="soft small">Second round. Both cost {cost}</span>;
      };

      return (
        <div className="stack-tight">
          <JobLink jobId={jobId} />
          {renderRound()}
        </div>
      );
    },
    requester(job) {
      const isOwn = account !== undefined && accounts.includes(job.facts.request.requester.toLowerCase() as Address);
      return isOwn ? <AddressName address={account.address} /> : <JobRequester job={job} />;
    },
    status(job) {
      const attempt = findRun(job.facts.jobId)?.attempts.find(({ jobId }) => jobId === job.facts.jobId);
      return attempt?.end?.outcome === "wrong" ? (
        <Badge tone="bad">Differs from your run</Badge>
      ) : (
        <JobStatusCell job={job} />
      );
    },
  };
}
