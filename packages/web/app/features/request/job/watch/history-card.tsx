import type { ReactNode } from "react";
import { AddressName } from "../../../../connection/index.ts";
import type { MarketJob } from "../../../../market/index.ts";
import { Card, Hash, Moment, Table } from "../../../../ui/index.ts";
import { eventWords } from "../words.ts";

/** Every event of a job, newest first. */
export function HistoryCard({ job }: { readonly job: MarketJob }): ReactNode {
  const rows = job.events.map((moment, index) => {
    const { text, place } = eventWords(moment.event);
    return {
      ...moment,
      index,
      text,
      provider: place === undefined ? undefined : job.facts.terms.places[place]?.provider,
    };
  });
  return (
    <Card isPlain title="What happened">
      <Table
        label="Events, newest first"
        rows={rows.reverse()}
        keyOf={({ index }) => String(index)}
        columns={[
          {
            title: "Event",
            cell: ({ provider, text }) => (
              <>
                {provider && <AddressName address={provider} />} {text}
              </>
            ),
          },
          { title: "Time", cell: ({ event }) => <Moment at={event.timestamp} /> },
          { title: "Transaction", cell: ({ transaction }) => <Hash value={transaction} label="transaction" /> },
        ]}
      />
    </Card>
  );
}
