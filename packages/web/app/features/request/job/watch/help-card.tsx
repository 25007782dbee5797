import { JobStatus } from "@quorate/core";
import { type JobView, settleJob } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import { useSession } from "../../../../connection/index.ts";
import { Badge, Button, Card, Checkbox, ErrorNote, Hash, Wait } from "../../../../ui/index.ts";
import type { KnownJob } from "../use-job.ts";

const helpWords = {
  "carry-commitments": "brought answers to the chain",
  promote: "let a spare provider take over",
  "carry-openings": "brought answers to the chain",
  settle: "finished the job",
  open: "sent your payment again",
} as const;

/** What anybody may do if others are late. */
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
  const [isSettling, setSettling] = useState(false);
  const [failure, setFailure] = useState<unknown>();
  const { terms, jobId, help } = view;
  const isSettleable = view.status === JobStatus.Settleable;
  const canSend = account !== undefined && jobs.wallet !== undefined;
  const settle = async (): Promise<void> => {
    if (terms === undefined) return;
    setSettling(true);
    setFailure(undefined);
    try {
      await settleJob(jobs, { jobId, terms });
    } catch (thrown) {
      setFailure(thrown);
    } finally {
      setSettling(false);
    }
  };
  if (known.record === undefined && !isSettleable) return;
  return (
    <Card title="If others are late">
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
                  {item.state === "sent" ? "sent" : "failed"}
                </Badge>
                <span>
                  This page {item.state === "sent" ? "" : "tried what others are late with: "}
                  {helpWords[item.action]}.
                </span>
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
            <Button isDisabled={!canSend || isSettling} onPress={() => void settle()}>
              Finish it now
            </Button>
            {isSettling ? <Wait>Waiting for your wallet and the chain</Wait> : undefined}
            {canSend ? undefined : <span className="soft small">Connect a wallet to finish it. You earn the fee.</span>}
          </div>
        ) : undefined}
        {failure === undefined ? undefined : <ErrorNote error={failure} />}
      </div>
    </Card>
  );
}
