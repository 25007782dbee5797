import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { Address, Hex } from "viem";
import { Amount } from "../../connection/index.ts";
import { shortHex } from "../../lib/format.ts";
import { useHub, useIsHistoryPartial } from "../../market/index.ts";
import { type Entry, type EntryKind, sumEntries } from "../../market/ledger.ts";
import { JobLink } from "../../parts/job-table.tsx";
import { routes } from "../../routes.ts";
import { Button, Card, type Column, Empty, ErrorNote, Hash, LongTable, Moment, Note, Wait } from "../../ui/index.ts";
import styles from "./account.module.css";
import type { Ledger } from "./use-ledger.ts";

const titles: Readonly<Record<EntryKind, string>> = {
  deposited: "Deposited",
  withdrawn: "Withdrawal",
  escrow: "Held by the contract",
  payment: "Payment",
  refund: "Refund",
  earning: "Earnings",
  fee: "Settlement fee",
  bondLocked: "Bond locked",
  bondPosted: "Bond posted",
  bondReturned: "Bond returned",
  bondHeld: "Bond put on hold",
  bondLost: "Bond lost",
  claimed: "Bond taken back",
  burnt: "Lost a bond that was on hold",
};

type Row = Entry & { readonly index: number; readonly token: Address; readonly balance: bigint | undefined };

const columns: readonly Column<Row>[] = [
  { title: "Type", cell: ({ kind, subject }) => (kind === "deposited" && subject ? "From your wallet" : titles[kind]) },
  { title: "For", cell: (row) => <Subject row={row} /> },
  { title: "Date", cell: ({ at }) => <Moment at={at} /> },
  { title: "Transaction", cell: ({ transaction }) => <Hash value={transaction} label="transaction hash" /> },
  {
    title: "Amount",
    isNumber: true,
    cell: ({ kind, amount, token }) => (
      <span className={amount > 0n && kind !== "deposited" ? styles.credit : undefined}>
        {amount > 0n && "+"}
        <Amount value={amount} token={token} />
      </span>
    ),
  },
  {
    title: "Market balance",
    isNumber: true,
    cell: ({ balance, token }) => balance !== undefined && <Amount value={balance} token={token} />,
  },
];

/** The ledger, newest entry first, with a running balance and whether it matches the chain. */
export function Activity({ ledger, token }: { readonly ledger: Ledger; readonly token: Address }): ReactNode {
  const { entries, check, error } = ledger;
  const isPartial = useIsHistoryPartial();
  const { readAll } = useHub();
  // Unread blocks can only hide money that came in, so a negative difference is never an opening balance.
  const opening = isPartial ? check && (check.difference > 0n ? check.difference : 0n) : 0n;
  let balance = opening;
  const rows = entries.map((entry, index): Row => {
    if (balance !== undefined) balance += entry.amount;
    return { ...entry, index, token, balance };
  });
  const readAgain = (
    <Button isSmall onPress={() => void readAll()}>
      Read the whole history
    </Button>
  );
  return (
    <Card isPlain title="Activity">
      <div className={`stack ${styles.ledger}`}>
        {check === undefined || check.difference === opening ? undefined : (
          <Note tone="warn">
            <p>
              These entries add up to <Amount value={sumEntries(entries)} token={token} />, but your balance on the
              chain is <Amount value={sumEntries(entries) + check.difference} token={token} />. The chain's figure is
              the one that counts.
            </p>
            <div>{readAgain}</div>
          </Note>
        )}
        {rows.length > 0 ? (
          <LongTable
            label="Ledger"
            columns={columns}
            rows={rows.reverse()}
            keyOf={({ index }) => String(index)}
            moreLabel={() => "Show older entries"}
          />
        ) : check === undefined || isPartial ? undefined : (
          <Empty>Nothing yet. Payments and refunds for your jobs and questions will show up here.</Empty>
        )}
        {error ? (
          <ErrorNote error={error} />
        ) : check === undefined || opening === undefined ? (
          <Wait>Checking your balance on the chain</Wait>
        ) : isPartial ? (
          <div className="row-apart">
            <p className="soft small">
              Opening balance: <Amount value={opening} token={token} />. Only recent blocks were read, so it's worked
              out from today's balance. It includes later refunds and earnings from older jobs and questions.
            </p>
            {readAgain}
          </div>
        ) : check.difference === 0n && rows.length > 0 ? (
          <p className="soft small">These entries add up to your market balance on the chain.</p>
        ) : undefined}
      </div>
    </Card>
  );
}

function Subject({ row: { subject, cost, amount, token } }: { readonly row: Row }): ReactNode {
  if (subject === undefined) return;
  return (
    <>
      {subject.kind === "job" ? <JobLink jobId={subject.id} /> : <QuestionLink id={subject.id} />}
      {cost === undefined || cost === -amount ? undefined : (
        <p className="soft small">
          <Amount value={cost} token={token} /> after the refund
        </p>
      )}
    </>
  );
}

/** Only the browser that asked a question knows what it says, and has a page for it. */
function QuestionLink({ id }: { readonly id: Hex }): ReactNode {
  const { data } = useQuery({
    queryKey: ["asked words"],
    gcTime: 0,
    // Accounts without questions don't load the code that reads them.
    queryFn: async () => (await import("../../parts/asked-words.ts")).askedWords(),
  });
  const text = data?.get(id);
  return text === undefined ? `Question ${shortHex(id)}` : <a href={routes.question(id)}>{text}</a>;
}
