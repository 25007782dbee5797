import type { ReactNode } from "react";
import { Amount } from "../../../connection/index.ts";
import { Card, Disclosure } from "../../../ui/index.ts";
import { RoundOutcome } from "./round-outcome.tsx";
import { useJobView } from "./use-job.ts";
import type { PageRun } from "./use-run.ts";
import { JobPanel } from "./watch/job-panel.tsx";

/** Why the page shows a second job. */
export function FirstRound({ page: { run, first, trust } }: { readonly page: PageRun }): ReactNode {
  const view = useJobView(first, undefined);
  const end = run?.attempts[0]?.end;
  if (end === undefined || first.record === undefined) return;
  return (
    <Card title="Why there's a second round">
      <div className="stack">
        <RoundOutcome end={end} trust={trust} />
        <p className="soft">
          The first round cost <Amount value={end.cost} token={first.record.request.token} />. Everything below is about
          the second.
        </p>
        {view === undefined ? undefined : (
          <Disclosure title="Who took part in the first round">
            <JobPanel view={view} isSettled />
          </Disclosure>
        )}
      </div>
    </Card>
  );
}
