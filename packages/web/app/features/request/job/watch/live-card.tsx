import { JobStatus } from "@quorate/core/internal";
import type { JobView } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { useChainTime } from "../../../../market/index.ts";
import { Countdown } from "../../../../ui/index.ts";
import { ProgressCard } from "../progress-card.tsx";
import { LanesView } from "./lanes-view.tsx";

/** A running job. */
export function LiveCard({ view }: { readonly view: JobView }): ReactNode {
  const now = useChainTime();
  const { status, revealAt = 0, revealDeadline = 0, terms } = view;
  const isCommitting = status === JobStatus.Committing;

  const describePhase = () => {
    if (isCommitting) return "Each provider runs the program alone and locks in its answer, so nobody can copy.";
    if (status === JobStatus.Revealing) return "The answers are locked in. Now the providers reveal them.";
    return "Somebody still has to finish the job on the chain, and earns a fee for that.";
  };

  return (
    <ProgressCard
      step="work"
      title="They're working on it"
      aside={
        <span className="soft small">
          Time limit: <Countdown until={isCommitting ? revealAt : revealDeadline} now={now} over="reached" />
        </span>
      }
    >
      <p className="soft">{describePhase()}</p>
      <LanesView view={view} />
      <p className="soft small">
        {terms?.quorum} of {terms?.seats} must agree. The job goes on if you close this page.
      </p>
    </ProgressCard>
  );
}
