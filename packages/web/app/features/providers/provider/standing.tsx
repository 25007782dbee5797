import { PROBATION_ALIGNMENTS, PROBATION_SECONDS } from "@quorate/core";
import type { GetStandingReturnType } from "@quorate/sdk";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { count } from "../../../lib/format.ts";
import { useMarket } from "../../../market/index.ts";
import { JobLink } from "../../../parts/job-table.tsx";
import { Term } from "../../../parts/term.tsx";
import { Moment, Note, Stat } from "../../../ui/index.ts";

/** What the chain counts of a provider. */
export function Standing({
  provider,
  standing,
}: {
  readonly provider: Address;
  readonly standing: GetStandingReturnType;
}): ReactNode {
  const { model } = useMarket("model");
  const probations = model.probations.filter((entry) => entry.provider.toLowerCase() === provider.toLowerCase());
  return (
    <div className="stack">
      {standing.onProbation ? <ProbationNote standing={standing} /> : undefined}
      <div className="grid-3">
        <Stat label="Right" value={standing.aligned} note="gave the accepted answer" />
        <Stat label="Wrong" value={standing.faults} note="most others disagreed" />
        <Stat label="Late" value={standing.late} note="missed a deadline" />
        <Stat label="Gave up" value={standing.reported} note="couldn't compute" />
        <Stat label="Said no" value={standing.declined} note="in time" />
        <Stat label="Undecided" value={standing.undecided} note="too few agreed" />
      </div>
      <p className="soft small">
        Anybody can request jobs from themselves and be right each time. So look at who asked, and who else computed.
      </p>
      {probations.length === 0 ? undefined : (
        <ul className="stack-tight small" aria-label="Probations">
          {probations.map(({ jobId, beganAt, ended }) => (
            <li key={`${jobId}${beganAt}`}>
              On probation from <Moment at={beganAt} /> with job <JobLink jobId={jobId} />,{" "}
              {ended === undefined ? (
                "no end was recorded"
              ) : (
                <>
                  ended {ended.well ? "well" : "with another wrong answer"} <Moment at={ended.at} />
                </>
              )}
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

function ProbationNote({ standing }: { readonly standing: GetStandingReturnType }): ReactNode {
  const left = PROBATION_ALIGNMENTS - standing.alignedInRow;
  return (
    <Note tone="warn">
      <p>
        <Term of="probation">On probation</Term> since <Moment at={standing.probationSince} />, after a wrong answer.
        Its bond is on hold, and it gets only jobs that allow this.
      </p>
      <p>
        It ends after {count(left, "more right answer")} in a row ({standing.alignedInRow} of {PROBATION_ALIGNMENTS} so
        far, and being late starts over), or without a wrong answer until{" "}
        <Moment at={standing.lastFaultAt + PROBATION_SECONDS} />. Then it gets the bond back. Another wrong answer loses
        it.
      </p>
    </Note>
  );
}
