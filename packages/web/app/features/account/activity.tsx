import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { Address, Hex } from "viem";
import { Amount, useSession, useToken } from "../../connection/index.ts";
import { shortHex } from "../../lib/format.ts";
import { useHub, useIsHistoryPartial, useMarket } from "../../market/index.ts";
import { sumEntries } from "../../market/ledger.ts";
import { JobLink } from "../../parts/job-table.tsx";
import { routes } from "../../routes.ts";
import { Button, Card, type Column, Empty, ErrorNote, Hash, LongTable, Moment, Note, Wait } from "../../ui/index.ts";
import styles from "./account.module.css";
import { type LedgerRow, toRows } from "./ledger-rows.ts";
import type { Ledger } from "./use-ledger.ts";
import type { OrderFunds } from "./use-order-funds.ts";

const titles: Readonly<Record<LedgerRow["kind"], string>> = {
  deposited: "Deposited",
  withdrawn: "Withdrawal",
  orderDeposit: "Deposited",
  orderWithdrawal: "Withdrawal",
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

const purchaseTitles = { job: "Job", question: "Question", order: "Order" } as const;

type Row = LedgerRow & { readonly index: number; readonly token: Address };

const orderColumns: readonly Column<Row>[] = [
  { title: "Type", cell: describeType },
  { title: "For", cell: (row) => <Subject row={row} /> },
  { title: "Date", cell: ({ at }) => <Moment at={at} /> },
  { title: "Transaction", cell: ({ transaction }) => <Hash value={transaction} label="transaction hash" /> },
  {
    title: "Amount",
    isNumber: true,
    cell: ({ kind, amount, token }) => (
      <span className={amount > 0n && kind !== "deposited" && kind !== "orderDeposit" ? styles.credit : undefined}>
        {amount > 0n && "+"}
        <Amount value={amount} token={token} />
      </span>
    ),
  },
];

const columns: readonly Column<Row>[] = [
  ...orderColumns,
  {
    title: "Market balance",
    isNumber: true,
    cell: ({ balance, token }) => balance !== undefined && <Amount value={balance} token={token} />,
  },
];

function describeType({ kind, subject }: Row): string {
  if (kind === "payment" && subject) return purchaseTitles[subject.kind];
  return kind === "deposited" && subject ? "From your wallet" : titles[kind];
}

/** The ledger, newest row first, with a running balance and whether it matches the chain. */
export function Activity({
  ledger,
  orders,
  token,
}: {
  readonly ledger: Ledger;
  readonly orders: OrderFunds;
  readonly token: Address;
}): ReactNode {
  const { entries, check, error } = ledger;
  const isPartial = useIsHistoryPartial();
  const { readAll } = useHub();
  const unit = useToken(token);

  // Unread blocks can only hide money that came in, so a negative difference is never an opening balance.
  const opening = isPartial ? check && (check.difference > 0n ? check.difference : 0n) : 0n;
  // Money may also have moved in a gap between two rows, so no running balance is certain then.
  const hasGap = useMarket("missing").missing !== undefined && check?.difference !== 0n;
  const rows = toRows(entries, hasGap ? undefined : opening);
  const show = (all: readonly LedgerRow[]): Row[] => all.map((row, index) => ({ ...row, index, token })).reverse();

  const all = [...rows, ...orders.rows];
  const save = async (): Promise<void> => (await import("./ledger-csv.ts")).saveLedger(all, unit, isPartial);
  const download = all.length > 0 && (
    <Button isSmall isDisabled={orders.isLoading || check === undefined} onPress={() => void save()}>
      Export as CSV
    </Button>
  );
  const readAgain = (
    <Button isSmall onPress={() => void readAll()}>
      Read the whole history
    </Button>
  );

  const renderLedger = (): ReactNode => {
    if (rows.length > 0)
      return (
        <LongTable
          label="Ledger"
          columns={columns}
          rows={show(rows)}
          keyOf={({ index }) => String(index)}
          moreLabel={() => "Show older entries"}
        />
      );

    if (check === undefined || isPartial || all.length > 0) return undefined;
    return <Empty>Nothing yet. Payments and refunds for your jobs and questions will show up here.</Empty>;
  };

  const renderReconciliation = (): ReactNode => {
    if (error) return <ErrorNote error={error} />;

    if (check === undefined || opening === undefined) return <Wait>Checking your balance on the chain</Wait>;

    if (hasGap) return undefined;

    if (isPartial)
      return (
        <div className="row-apart">
          <p className="soft small">
            Opening balance: <Amount value={opening} token={token} />. Only recent blocks were read, so it's worked out
            from today's balance. It includes later refunds and earnings from older jobs and questions.
          </p>
          {readAgain}
        </div>
      );

    if (check.difference === 0n && rows.length > 0)
      return (
        <p className="soft small">
          <span>These entries add up to your market balance on the chain.</span>{" "}
          <span>A refund counts in its purchase's row, even if it came after later rows.</span>
        </p>
      );

    return undefined;
  };

  return (
    <Card isPlain title="Activity" aside={download}>
      <div className={`stack ${styles.ledger}`}>
        {check === undefined || (check.difference === opening && !hasGap) ? undefined : (
          <Note tone="warn">
            <p>
              These entries add up to <Amount value={sumEntries(entries)} token={token} />, but your balance on the
              chain is <Amount value={sumEntries(entries) + check.difference} token={token} />. The chain's figure is
              the one that counts.
            </p>
            <div>{readAgain}</div>
          </Note>
        )}
        {renderLedger()}
        {renderReconciliation()}
        {orders.error ? <ErrorNote error={orders.error} /> : undefined}
        {orders.rows.length > 0 && (
          <>
            <h3>Orders</h3>
            <LongTable
              label="Ledger of orders"
              columns={orderColumns}
              rows={show(orders.rows)}
              keyOf={({ index }) => String(index)}
              moreLabel={() => "Show older entries"}
            />
            <p className="soft small">Orders are public, and are paid from a balance of their own.</p>
          </>
        )}
      </div>
    </Card>
  );
}

function Subject({ row: { subject, amount, fromWallet, refunded = 0n, token } }: { readonly row: Row }): ReactNode {
  if (subject === undefined) return;

  const fromBalance = fromWallet === undefined ? 0n : refunded - amount - fromWallet;
  const [deposit, rest, refund] = [fromWallet ?? 0n, fromBalance, refunded].map((value) => (
    <Amount key="amount" value={value} token={token} />
  ));
  return (
    <>
      {subject.kind === "job" && <JobLink jobId={subject.id} />}
      {subject.kind === "question" && <QuestionLink id={subject.id} />}
      {subject.kind === "order" && (
        <a href={routes.order(subject.id)}>
          <code>{shortHex(subject.id)}</code>
        </a>
      )}
      {fromWallet ? <p className="soft small">{deposit} from your wallet</p> : undefined}
      {fromBalance > 0n && <p className="soft small">{rest} from your market balance</p>}
      {refunded > 0n && <p className="soft small">{refund} came back</p>}
    </>
  );
}

/** Only the browser that asked a question knows what it says, and has a page for it. */
function QuestionLink({ id }: { readonly id: Hex }): ReactNode {
  const { demo } = useSession().network;
  const { data } = useQuery({
    queryKey: ["asked words"],
    gcTime: 0,
    // Accounts without questions don't load the code that reads them.
    queryFn: async () => (await import("../../parts/asked-words.ts")).askedWords(demo),
  });
  const text = data?.get(id);
  return text === undefined ? `Question ${shortHex(id)}` : <a href={routes.question(id)}>{text}</a>;
}
