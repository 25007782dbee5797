import type { JobView, SeatView } from "@quorate/sdk";
import { getBondFates } from "@quorate/sdk/jobs";
import type { ReactNode } from "react";
import { AddressName, Amount } from "../../../../connection/index.ts";
import { useChainTime } from "../../../../market/index.ts";
import { Term } from "../../../../parts/term.tsx";
import { verdictWord } from "../../../../parts/verdicts.ts";
import { Badge, Card, Countdown, Table } from "../../../../ui/index.ts";
import styles from "../job.module.css";
import { bondWords, outcomeWords, seatWord } from "../words.ts";

/** Who has a place, and how it goes or went. */
export function JobPanel({ view, isSettled }: { readonly view: JobView; readonly isSettled: boolean }): ReactNode {
  const now = useChainTime(isSettled ? "calm" : "exact");
  const { terms, panel, messages } = view;
  if (terms === undefined) return;
  const fates = getBondFates(panel);
  const common = [
    {
      title: "Provider",
      cell: ({ provider }: SeatView) => <AddressName address={provider} />,
    },
    {
      title: "Seat",
      cell: ({ role, seat, place }: SeatView) => (
        <Term of={role}>
          {role === "spare" && seat !== undefined
            ? `spare in seat ${seat + 1}`
            : role === "seat"
              ? `seat ${place + 1}`
              : role === "shadow"
                ? "non-voting"
                : "spare"}
        </Term>
      ),
    },
  ];
  return (
    <Card
      title="Who took part"
      aside={
        <Term of="quorum">
          {terms.quorum} of {terms.seats} must agree
        </Term>
      }
    >
      {isSettled ? (
        <Table
          label="Providers and how they did"
          rows={panel}
          keyOf={({ place }) => String(place)}
          columns={[
            ...common,
            {
              title: "Verdict",
              cell: ({ verdict = 0 }) => {
                const { text, tone, note } = verdictWord(verdict);
                return (
                  <div className={styles.verdict}>
                    <Badge tone={tone}>{text}</Badge>
                    <span className="soft small">{note}</span>
                  </div>
                );
              },
            },
            {
              title: "Bond",
              cell: ({ place }) => {
                const fate = bondWords[fates[place] ?? "returned"];
                return fate.tone === "neutral" ? (
                  <Term of="bond">{fate.text}</Term>
                ) : (
                  <Badge tone={fate.tone}>{fate.text}</Badge>
                );
              },
            },
            {
              title: "Price",
              isNumber: true,
              cell: ({ price }) => <Amount value={price} token={terms.token} />,
            },
            {
              title: "Paid",
              isNumber: true,
              cell: ({ paid = 0n }) => (
                <strong>
                  <Amount value={paid} token={terms.token} />
                </strong>
              ),
            },
          ]}
        />
      ) : (
        <Table
          label="Providers and how far they are"
          rows={panel}
          keyOf={({ place }) => String(place)}
          columns={[
            ...common,
            {
              title: "State",
              cell: ({ state, outcome, place }) => (
                <div className="stack-tight">
                  <span>
                    <Badge tone={seatWord(state).tone}>{seatWord(state).text}</Badge>
                  </span>
                  {outcome === undefined ? undefined : (
                    <span className="soft small">answer: {outcomeWords(outcome)}</span>
                  )}
                  {state === "waiting" && messages.commitments.includes(place) ? (
                    <span className="soft small">its answer is on its way</span>
                  ) : undefined}
                  {state === "committed" && messages.openings.includes(place) ? (
                    <span className="soft small">its answer is on its way</span>
                  ) : undefined}
                </div>
              ),
            },
            {
              title: "Time",
              cell: ({ state, deadline }) =>
                state === "waiting" && deadline !== undefined ? (
                  <Countdown until={deadline} now={now} over="over" />
                ) : (
                  <span className="soft">–</span>
                ),
            },
            {
              title: "Price",
              isNumber: true,
              cell: ({ price }) => <Amount value={price} token={terms.token} />,
            },
          ]}
        />
      )}
    </Card>
  );
}
