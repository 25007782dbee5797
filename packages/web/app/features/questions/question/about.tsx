import type { ReactNode } from "react";
import type { Address } from "viem";
import type { OwnQuestion } from "../../../connection/asker.ts";
import { AddressName, Amount } from "../../../connection/index.ts";
import { count, formatDuration, formatMoment } from "../../../lib/format.ts";
import { useMarket } from "../../../market/index.ts";
import { Term } from "../../../parts/term.tsx";
import { Disclosure, Facts, Hash, Moment } from "../../../ui/index.ts";

/** What is stored and what the chain says about a question. */
export function About({ record, view }: OwnQuestion): ReactNode {
  const { model } = useMarket("model");
  const onChain = view.questionId === undefined ? undefined : model.questions.get(view.questionId);
  const rows: (readonly [ReactNode, ReactNode])[] = [
    ["Data provider", <AddressName key="p" address={record.provider as Address} />],
    ["Asked by", <AddressName key="a" address={record.asker} />],
    [
      <Term key="name" of="id-details">
        ID details
      </Term>,
      record.person === 0n ? "Not compared" : "Compared with the record",
    ],
    ["Created", <Moment key="c" at={Math.floor(view.createdAt / 1000)} />],
    ["Question ID", <Hash key="q" value={view.queryId} label="question ID" />],
  ];
  if (record.quote !== undefined) {
    rows.push(
      ["Price", <Amount key="pr" value={record.quote.quote.price} token={record.offer.token} />],
      [
        <Term key="name" of="bond">
          Data provider's bond
        </Term>,
        <Amount key="b" value={record.quote.quote.bond} token={record.offer.token} />,
      ],
    );
  }
  if (onChain !== undefined) {
    rows.push(
      ["Asked", <Moment key="m" at={onChain.askedAt} />],
      ["Payment", <Hash key="t" value={onChain.askedIn} label="transaction" />],
    );
    if (onChain.end !== undefined) {
      const { kind, at, transaction } = onChain.end;
      rows.push(
        [
          kind === "answered" ? "Answered" : "Ended",
          `${formatMoment(at)}, after ${formatDuration(at - onChain.askedAt)}`,
        ],
        [
          kind === "answered" ? "Answer transaction" : "Last transaction",
          <Hash key="e" value={transaction} label="transaction" />,
        ],
      );
    }
  }
  const sent = record.transactions.length;
  if (sent > 0) rows.push(["Sent from this browser", count(sent, "transaction")]);
  return (
    <Disclosure title="Details">
      <Facts rows={rows} />
    </Disclosure>
  );
}
