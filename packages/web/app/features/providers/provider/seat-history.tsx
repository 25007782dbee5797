import type { ReactNode } from "react";
import { Amount } from "../../../connection/index.ts";
import { useChainTime } from "../../../market/index.ts";
import { Age, JobLink } from "../../../parts/job-table.tsx";
import { bondWords, describeSeat, type ProviderSeat } from "../../../parts/seats.ts";
import { Badge, type Column, LongTable } from "../../../ui/index.ts";

/** The places that a provider had, newest first. */
export function SeatHistory({ seats }: { readonly seats: readonly ProviderSeat[] }): ReactNode {
  return (
    <LongTable
      label="Jobs of this provider"
      columns={seatColumns}
      rows={seats}
      keyOf={({ job, place }) => `${job.facts.jobId}/${place}`}
      moreLabel={() => "Show older jobs"}
    />
  );
}

const seatColumns: readonly Column<ProviderSeat>[] = [
  { title: "Job", cell: ({ job }) => <JobLink jobId={job.facts.jobId} /> },
  {
    title: "Role",
    cell: ({ role }) => {
      if (role === "seat") return "Voting";
      if (role === "spare") return "Spare";
      return "Non-voting";
    },
  },
  { title: "How it went", cell: (seat) => <Verdict seat={seat} /> },
  {
    title: "Paid",
    isNumber: true,
    cell: ({ job: { facts }, place }) => {
      const result = facts.settled?.results[place];
      return result === undefined ? "–" : <Amount value={result.paid} token={facts.terms.token} />;
    },
  },
  { title: "Bond", isNumber: true, cell: (seat) => <Bond seat={seat} /> },
  { title: "When", cell: ({ job: { facts } }) => <Age at={facts.settled?.settledAt ?? facts.openedAt} /> },
];

function Verdict({ seat: { job, place } }: { readonly seat: ProviderSeat }): ReactNode {
  const now = useChainTime(job.facts.settled === undefined ? "exact" : "calm");
  const { title, tone, why } = describeSeat(job.facts, place, now ?? job.facts.openedAt);
  return (
    <>
      <Badge tone={tone}>{title}</Badge> <span className="soft small">{why}</span>
    </>
  );
}

function Bond({ seat: { job, place } }: { readonly seat: ProviderSeat }): ReactNode {
  const now = useChainTime(job.facts.settled === undefined ? "exact" : "calm");
  const { terms } = job.facts;
  const { bond } = describeSeat(job.facts, place, now ?? job.facts.openedAt);
  return (
    <>
      <Amount value={terms.bond} token={terms.token} />
      {bond === "returned" ? undefined : <p className="soft small">{bondWords[bond]}</p>}
    </>
  );
}
