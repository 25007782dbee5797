import { JobStatus } from "@quorate/core";
import type { JobView } from "@quorate/sdk";
import type { ReactNode } from "react";
import { useChainTime } from "../../../../market/index.ts";
import { Card, Countdown, Relative, type Step, Stepper } from "../../../../ui/index.ts";

/** How far an open job is. */
export function Progression({ view }: { readonly view: JobView }): ReactNode {
  const now = useChainTime();
  const { status, openedAt = 0, revealAt = 0, revealDeadline = 0, terms, panel } = view;
  const committed = panel.filter(
    ({ seat, state }) => seat !== undefined && (state === "committed" || state === "opened"),
  ).length;
  const opened = panel.filter(({ seat, state }) => seat !== undefined && state === "opened").length;
  const seats = terms?.seats ?? 0;
  const rank = status === JobStatus.Committing ? 1 : status === JobStatus.Revealing ? 2 : 3;
  const state = (at: number): Step["state"] => (at < rank ? "done" : at === rank ? "current" : "ahead");
  return (
    <Card title="They're working on it">
      <div className="stack">
        <Stepper
          isVertical
          label="How far the job is"
          steps={[
            { title: "Paid", state: "done", note: <Relative at={openedAt} now={now} /> },
            {
              title: "Each provider computes on its own",
              state: state(1),
              note:
                rank === 1 ? (
                  <>
                    {committed} of {seats} have an answer, <Countdown until={revealAt} now={now} over="time's up" />
                  </>
                ) : (
                  `${committed} of ${seats} have an answer`
                ),
            },
            {
              title: "They show their answers",
              state: state(2),
              note:
                rank === 2 ? (
                  <>
                    {opened} of {committed} shown, <Countdown until={revealDeadline} now={now} over="time's up" />
                  </>
                ) : rank === 1 ? (
                  "Until then, nobody can copy from another"
                ) : (
                  `${opened} of ${committed} shown`
                ),
            },
            {
              title: "Done",
              state: state(3),
              note:
                rank === 3
                  ? "Somebody still has to finish it on the chain, and earns a fee for that"
                  : "You get the result, and they get paid",
            },
          ]}
        />
        <p className="soft small">You can close this page. The result waits for you.</p>
      </div>
    </Card>
  );
}
