import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useMemo } from "react";
import type { Address, Hex } from "viem";
import { Amount, useSession } from "../../connection/index.ts";
import { getPayer, useTaskRuns } from "../../data/task-runs.ts";
import { count, shortHex } from "../../lib/format.ts";
import { useMarket } from "../../market/index.ts";
import { Age, JobLink } from "../../parts/job-table.tsx";
import { type Expense, expensesOf } from "../../parts/spending.ts";
import { routes } from "../../routes.ts";
import { Card, type Column, Empty, LongTable } from "../../ui/index.ts";

const columns: readonly Column<Expense>[] = [
  {
    title: "For",
    cell: ({ kind, id }) => (kind === "job" ? <JobLink jobId={id} /> : <QuestionLink id={id} />),
  },
  { title: "When", cell: ({ at }) => <Age at={at} /> },
  { title: "Paid", isNumber: true, cell: ({ amount, token }) => <Amount value={amount} token={token} /> },
];

/** Only the browser that asked knows what was asked. */
function QuestionLink({ id }: { readonly id: Hex }): ReactNode {
  const { data } = useQuery({
    queryKey: ["asked words"],
    gcTime: 0,
    // The code that reads questions comes with the first one.
    queryFn: async () => (await import("../../parts/asked-words.ts")).askedWords(),
  });
  return <a href={routes.question(id)}>{data?.get(id.toLowerCase()) ?? `Question ${shortHex(id)}`}</a>;
}

/** What each job and question cost somebody. */
export function Spending({ account }: { readonly account: Address }): ReactNode {
  const { model } = useMarket("model");
  const { value: runs } = useTaskRuns(useSession().networkKey);
  const purses = useMemo(
    () => (runs ?? []).filter(({ owner }) => owner.toLowerCase() === account.toLowerCase()).map(getPayer),
    [runs, account],
  );
  const expenses = useMemo(() => expensesOf(model, account, purses), [model, account, purses]);
  const totals = [...Map.groupBy(expenses, ({ token }) => token)].map(
    ([token, list]) => [token, list.reduce((sum, { amount }) => sum + amount, 0n)] as const,
  );
  return (
    <Card
      title="What you spent"
      aside={
        <span>
          {totals.map(([token, sum]) => (
            <strong key={token}>
              <Amount value={sum} token={token} />{" "}
            </strong>
          ))}
        </span>
      }
    >
      {expenses.length === 0 ? (
        <Empty>Nothing yet. Jobs and questions show up here once they're done.</Empty>
      ) : (
        <LongTable
          label="What you spent"
          columns={columns}
          rows={expenses}
          keyOf={({ id, at }) => `${id}/${at}`}
          moreLabel={(_, all) => `Show more of ${count(all, "payment")}`}
        />
      )}
    </Card>
  );
}
