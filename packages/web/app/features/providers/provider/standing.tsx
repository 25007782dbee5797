import { PROBATION_ALIGNMENTS, PROBATION_SECONDS, Verdict } from "@quorate/core/internal";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { count, formatInteger } from "../../../lib/format.ts";
import { useIsHistoryPartial, useMarket } from "../../../market/index.ts";
import { JobLink } from "../../../parts/job-table.tsx";
import { useStanding } from "../../../parts/provider-record.tsx";
import { describeRecord } from "../../../parts/record-words.ts";
import type { ProviderSeat } from "../../../parts/seats.ts";
import { Term } from "../../../parts/term.tsx";
import { ErrorNote, Facts, Moment, Note, Stat, Wait } from "../../../ui/index.ts";

/** A provider's track record, the jobs that don't count in it, and its probations. */
export function Standing({
  provider,
  seats,
}: {
  readonly provider: Address;
  readonly seats: readonly ProviderSeat[];
}): ReactNode {
  const { model } = useMarket("model");
  const isPartial = useIsHistoryPartial();
  const { data: standing, error } = useStanding(provider);
  if (standing === undefined) return error ? <ErrorNote error={error} /> : <Wait>Reading it from the chain</Wait>;
  const { text, problems } = describeRecord(standing);
  const probations = model.probations.filter((entry) => entry.provider.toLowerCase() === provider.toLowerCase());
  const asSpare = seats.filter(({ job, place }) => job.facts.settled?.results[place]?.verdict === Verdict.Standby);
  const uncounted = [
    { label: isPartial ? "Waited as a spare recently" : "Waited as a spare", jobs: asSpare.length },
    { label: "Declined in time", jobs: standing.declined },
    { label: "Couldn't run the program", jobs: standing.reported },
    { label: "Too few agreed", jobs: standing.undecided },
  ].filter(({ jobs }) => jobs > 0);
  return (
    <div className="stack">
      <Stat label="Counted by the contract" value={text} note={problems || undefined} />
      {standing.onProbation ? (
        <Note tone="warn">
          <p>
            <Term of="probation">On probation</Term> since <Moment at={standing.probationSince} />, after it was
            outvoted. Its bond is on hold, and it only gets jobs that allow this.
          </p>
          <p>
            It gets the bond back after {formatInteger(PROBATION_ALIGNMENTS)} agreeing answers in a row (
            {formatInteger(standing.alignedInRow)} so far), or on{" "}
            <Moment at={standing.lastFaultAt + PROBATION_SECONDS} />. Being late resets the count, and being outvoted
            again loses the bond.
          </p>
        </Note>
      ) : undefined}
      {uncounted.length === 0 ? undefined : (
        <div className="stack-tight">
          <h3>Not counted</h3>
          <Facts rows={uncounted.map(({ label, jobs }) => [label, count(jobs, "job")])} />
        </div>
      )}
      {probations.map(({ jobId, beganAt, ended }) => (
        <p key={`${jobId}${beganAt}`} className="small">
          A probation began on <Moment at={beganAt} />, after <JobLink jobId={jobId} />.{" "}
          {ended && (
            <span>
              It ended on <Moment at={ended.at} />.
            </span>
          )}
        </p>
      ))}
      <p className="soft small">
        A provider can hire itself and agree with itself every time. Check who requested its jobs, and who else ran
        them.
      </p>
    </div>
  );
}
