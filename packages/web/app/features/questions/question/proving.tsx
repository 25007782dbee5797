import type { ReactNode } from "react";
import type { OwnQuestion } from "../../../connection/asker.ts";
import { formatDuration } from "../../../lib/format.ts";
import { useChainTime } from "../../../market/index.ts";
import { Card, Progress } from "../../../ui/index.ts";

/** Counts down while the data provider makes its proof. */
export function Proving({ record, view }: OwnQuestion): ReactNode {
  const now = useChainTime();
  const window = record.quote?.quote.window ?? record.offer.window;
  const left = view.deadline === undefined || now === undefined ? undefined : Math.max(view.deadline - now, 0);
  return (
    <Card title="Your answer is on its way">
      <div className="stack">
        <Progress
          label="Time to answer"
          value={left === undefined ? 0 : window - left}
          max={window}
          note={left === undefined ? "connecting to the chain" : `${formatDuration(left)} left`}
        />
        <p className="soft">
          You can close this page. The answer will be encrypted for this browser, so come back here to read it. If none
          comes in time, you get your money back.
        </p>
      </div>
    </Card>
  );
}
