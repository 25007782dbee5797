import type { ReactNode } from "react";
import { Card } from "../../../ui/index.ts";
import { RoundOutcome } from "./round-outcome.tsx";
import { useJobView } from "./use-job.ts";
import type { PageRun } from "./use-run.ts";
import { LanesView } from "./watch/lanes-view.tsx";

/** Explains a second round by the first. Shows nothing while the page is about the first. */
export function FirstRound({ page: { run, first, current, trust } }: { readonly page: PageRun }): ReactNode {
  const view = useJobView(first, undefined);
  const end = run?.attempts[0]?.end;
  if (end === undefined || current === first) return;
  return (
    <Card title="Why there's a second round">
      <div className="stack">
        {view && <LanesView view={view} differing={end.dishonest} label="Providers of the first round" />}
        <RoundOutcome end={end} trust={trust} />
      </div>
    </Card>
  );
}
