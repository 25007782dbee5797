import type { GivenConsent, SubjectClient } from "@quorate/sdk/internal/queries";
import type { SubjectAuditEntry } from "@quorate/wire/internal";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type Address, numberToHex } from "viem";
import { AddressName, useSession } from "../../../connection/index.ts";
import { formatStoredStatement } from "../../../parts/statements.ts";
import { Badge, Card, type Column, Empty, ErrorNote, Hash, Moment, Table, type Tone, Wait } from "../../../ui/index.ts";
import { POLL_INTERVAL_MS, ReadAgain } from "./read-again.tsx";

/** A question about the person, known from their own consents, the provider's log, or both. */
type LogRow = {
  readonly query: bigint;
  readonly asker: Address;
  readonly statement: string | undefined;
  /** Unix s. */
  readonly at: number;
  readonly outcome: SubjectAuditEntry["outcome"] | undefined;
  readonly reason: string | undefined;
};

const outcomes: Readonly<Record<SubjectAuditEntry["outcome"], readonly [string, Tone | "neutral"]>> = {
  quoted: ["Not paid yet", "info"],
  lapsed: ["Never paid for", "neutral"],
  asked: ["Answer on its way", "info"],
  answered: ["Answered", "good"],
  expired: ["Not answered in time", "warn"],
  refused: ["Data provider refused", "warn"],
};

const logColumns: readonly Column<LogRow>[] = [
  { title: "When", cell: ({ at }) => <Moment at={at} /> },
  { title: "Who", cell: ({ asker }) => <AddressName address={asker} /> },
  {
    title: "Question",
    cell: ({ statement, query }) => (
      <div className="stack-tight">
        <span>{statement ? `Is it true that ${statement}?` : "This browser has no record of this question."}</span>
        <span className="soft small">
          Question <Hash value={numberToHex(query, { size: 32 })} label="question ID" />
        </span>
      </div>
    ),
  },
  {
    title: "Answer",
    cell: ({ outcome, reason }) => {
      const [title, tone] =
        outcome === undefined ? (["You agreed, not used yet", "neutral"] as const) : outcomes[outcome];
      return (
        <div className="stack-tight">
          <Badge tone={tone}>{title}</Badge>
          {reason === undefined ? undefined : <code className="soft small">{reason}</code>}
        </div>
      );
    },
  },
];

/** Who asked about the subject, and what became of it. */
export function Log({
  subject,
  consents,
}: {
  readonly subject: SubjectClient;
  /** Given in this browser. */
  readonly consents: readonly GivenConsent[];
}): ReactNode {
  const { networkKey } = useSession();
  const query = useQuery({
    queryKey: ["audit", networkKey, subject.publicKey[0].toString()],
    retry: false,
    queryFn: () => subject.audit(),
    // The data provider's log learns of an answer a block later than the asker.
    refetchInterval: ({ state: { data } }) =>
      data?.some(({ outcome }) => outcome === "asked") ? POLL_INTERVAL_MS : false,
  });
  const seen = new Set((query.data ?? []).map((entry) => entry.query));
  const rows: readonly LogRow[] = [
    ...(query.data ?? []).map((entry): LogRow => {
      const given = consents.find((consent) => consent.query === entry.query);
      return {
        query: entry.query,
        asker: entry.asker,
        statement: given === undefined ? undefined : formatStoredStatement(given.statement),
        at: entry.quotedAt,
        outcome: entry.outcome,
        reason: entry.reason,
      };
    }),
    ...consents
      .filter((given) => !seen.has(given.query))
      .map(
        (given): LogRow => ({
          query: given.query,
          asker: given.asker,
          statement: formatStoredStatement(given.statement),
          at: Math.floor(given.givenAt / 1000),
          outcome: undefined,
          reason: undefined,
        }),
      ),
  ].sort((a, b) => b.at - a.at);

  const renderRows = (): ReactNode => {
    if (rows.length === 0 && query.isFetched) return <Empty>Nobody has asked about you yet.</Empty>;

    if (rows.length > 0)
      return (
        <Table label="Questions about you" columns={logColumns} rows={rows} keyOf={(row) => row.query.toString()} />
      );

    return undefined;
  };

  return (
    <Card isPlain title="Who asked about you" aside={<ReadAgain query={query} />}>
      <div className="stack">
        {query.isPending ? <Wait>Loading the list</Wait> : undefined}
        {query.error === null ? undefined : <ErrorNote error={query.error} onRetry={() => void query.refetch()} />}
        {renderRows()}
      </div>
    </Card>
  );
}
