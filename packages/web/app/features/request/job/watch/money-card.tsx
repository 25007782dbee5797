import { isSettled } from "@quorate/core/internal";
import { type BondFate, getBondFates } from "@quorate/sdk/internal/jobs";
import type { JobView } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { AddressName, Amount } from "../../../../connection/index.ts";
import { Card, Sums, Table } from "../../../../ui/index.ts";

const bondWords: Readonly<Record<BondFate, string>> = { returned: "Returned", burnt: "Lost", quarantined: "On hold" };

/** Each provider's price and, once the job is settled, its pay and bond. */
export function MoneyCard({ view: { terms, panel, status } }: { readonly view: JobView }): ReactNode {
  if (terms === undefined) return;
  const fates = getBondFates(panel);
  const amount = (value: bigint | undefined): ReactNode =>
    value === undefined ? "–" : <Amount value={value} token={terms.token} />;
  return (
    <Card isPlain title="Prices and payments">
      <Table
        label="Payments to providers"
        rows={panel}
        keyOf={({ provider }) => provider}
        columns={[
          { title: "Provider", cell: ({ provider }) => <AddressName address={provider} /> },
          {
            title: "Role",
            cell: ({ role }) => {
              if (role === "seat") return "Voting";
              if (role === "spare") return "Spare";
              return "Non-voting";
            },
          },
          {
            title: "Bond",
            cell: ({ place, paid }) =>
              paid === undefined || terms.bond === 0n ? "–" : bondWords[fates[place] ?? "returned"],
          },
          { title: "Price", isNumber: true, cell: ({ price }) => amount(price) },
          { title: "Paid", isNumber: true, cell: ({ paid }) => amount(paid) },
        ]}
      />
      {isSettled(status) ? <Sums rows={[["Settlement fee", amount(terms.carrierFee)]]} /> : undefined}
    </Card>
  );
}
