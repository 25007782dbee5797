import { JobStatus } from "@quorate/core/internal";
import { settleJob } from "@quorate/sdk/actions";
import type { JobView } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { useSession } from "../../../../connection/index.ts";
import { useTask } from "../../../../lib/use-task.ts";
import { Badge, Button, Card, Checkbox, ErrorNote, Hash, Wait } from "../../../../ui/index.ts";
import type { KnownJob } from "../use-job.ts";

const helpWords = {
  "carry-commitments": "Bring answers to the chain",
  promote: "Let a spare provider take over",
  "carry-openings": "Bring answers to the chain",
  settle: "Finish the job",
  open: "Send your payment again",
} as const;

/** Lets a wallet send the transactions that providers are late with. */
export function HelpCard({
  known,
  view,
  selfHelp,
  onSelfHelp,
}: {
  readonly known: KnownJob;
  readonly view: JobView;
  readonly selfHelp: boolean;
  readonly onSelfHelp: (on: boolean) => void;
}): ReactNode {
  const { jobs, account } = useSession();
  const { terms, jobId, help } = view;
  const { isBusy, error, run } = useTask();
  const isSettleable = view.status === JobStatus.Settleable;
  const canSend = account !== undefined && jobs.wallet !== undefined;
  const settle = async (): Promise<void> => {
    if (terms !== undefined) await settleJob(jobs, { jobId, terms });
  };
  if (known.record === undefined && !isSettleable) return;
  return (
    <Card isPlain title="If others are late">
      <div className="stack">
        <p className="soft">
          Providers bring their answers to the chain, since they're paid for it. If they're late, anybody can.
        </p>
        {known.record === undefined ? undefined : (
          <Checkbox isSelected={selfHelp && canSend} isDisabled={!canSend} onChange={onSelfHelp}>
            Let my wallet help when they're late.{" "}
            <span className="soft">It asks you each time, and you pay the gas.</span>
          </Checkbox>
        )}
        {help.length === 0 ? undefined : (
          <ul className="stack-tight" aria-label="What this page did">
            {help.map((item, index) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: the list only grows at its end
              <li key={index} className="row">
                <Badge tone={item.state === "sent" ? "good" : "warn"}>
                  {item.state === "sent" ? "Sent" : "Failed"}
                </Badge>
                <span>{helpWords[item.action]}</span>
                {item.hash === undefined ? (
                  <span className="soft small">{item.reason}</span>
                ) : (
                  <Hash value={item.hash} label="transaction" />
                )}
              </li>
            ))}
          </ul>
        )}
        {isSettleable ? (
          <div className="row">
            <Button isDisabled={!canSend || isBusy} onPress={() => void run(settle)}>
              Finish it now
            </Button>
            {isBusy ? <Wait>Waiting for your wallet and the chain</Wait> : undefined}
            {canSend ? undefined : <span className="soft small">Connect a wallet to finish it. You earn the fee.</span>}
          </div>
        ) : undefined}
        {error === undefined ? undefined : <ErrorNote error={error} />}
      </div>
    </Card>
  );
}
