import { getJobCost, getJobEscrow } from "@quorate/sdk/internal/jobs";
import type { ReactNode } from "react";
import { Amount } from "../connection/index.ts";
import { shortHex } from "../lib/format.ts";
import { describeStage, type MarketJob, useChainTime } from "../market/index.ts";
import { routes } from "../routes.ts";
import { Badge, type Column, Countdown, Relative, Table } from "../ui/index.ts";
import { JobRequester } from "./job-requester.tsx";
import { useJobNames } from "./own-jobs.ts";

/** Where a job stands, with the time that is left. */
export function JobStatusCell({ job }: { readonly job: MarketJob }): ReactNode {
  const now = useChainTime(job.facts.settled === undefined ? "exact" : "calm");
  const { title, tone, until, waitsFor } = describeStage(job.facts, now ?? job.facts.openedAt);
  return (
    <div className="stack-tight">
      <div>
        <Badge tone={tone}>{title}</Badge>
      </div>
      {until === undefined ? undefined : (
        <span className="soft small">
          <Countdown until={until} now={now} over="time's up" /> {waitsFor}
        </span>
      )}
    </div>
  );
}

/** How long ago, by the chain. */
export function Age({ at }: { readonly at: number }): ReactNode {
  return <Relative at={at} now={useChainTime("calm")} />;
}

/** Link to a job by the name that its owner gave it here, else by its short id. */
export function JobLink({ jobId }: { readonly jobId: `0x${string}` }): ReactNode {
  const name = useJobNames()(jobId);
  return (
    <a style={{ overflowWrap: "anywhere" }} href={routes.job(jobId)} title={jobId}>
      {name ?? <code>{shortHex(jobId)}</code>}
    </a>
  );
}

const jobColumn: Column<MarketJob> = { title: "Job", cell: ({ facts }) => <JobLink jobId={facts.jobId} /> };
const requesterColumn: Column<MarketJob> = { title: "Requested by", cell: (job) => <JobRequester job={job} /> };
const statusColumn: Column<MarketJob> = { title: "Status", cell: (job) => <JobStatusCell job={job} /> };
const providersColumn: Column<MarketJob> = { title: "Providers", cell: ({ facts }) => facts.terms.seats };

const columns: readonly Column<MarketJob>[] = [
  jobColumn,
  requesterColumn,
  statusColumn,
  providersColumn,
  {
    title: "Cost",
    isNumber: true,
    cell: ({ facts }) =>
      facts.settled === undefined ? (
        <span className="soft">
          up to <Amount value={getJobEscrow(facts)} token={facts.terms.token} />
        </span>
      ) : (
        <Amount value={getJobCost(facts)} token={facts.terms.token} />
      ),
  },
  { title: "Started", cell: ({ facts }) => <Age at={facts.openedAt} /> },
];

/** Jobs, one a row. */
export function JobTable({
  label,
  jobs,
  isShort = false,
  cells = {},
}: {
  readonly label: string;
  readonly jobs: readonly MarketJob[];
  /** Leaves out the number of providers. */
  readonly isShort?: boolean;
  /** Replaces the cells that say more about your own jobs. */
  readonly cells?: Readonly<Partial<Record<"job" | "requester" | "status", Column<MarketJob>["cell"]>>>;
}): ReactNode {
  const shown = isShort ? columns.filter((column) => column !== providersColumn) : columns;
  const withOwnCell = (column: Column<MarketJob>): Column<MarketJob> => {
    const getOwnCell = () => {
      if (column === jobColumn) return cells.job;
      if (column === requesterColumn) return cells.requester;
      if (column === statusColumn) return cells.status;
      return undefined;
    };
    const cell = getOwnCell();
    return cell === undefined ? column : { ...column, cell };
  };
  return <Table label={label} columns={shown.map(withOwnCell)} rows={jobs} keyOf={({ facts }) => facts.jobId} />;
}
