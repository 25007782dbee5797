import type { ReactNode } from "react";
import { type Address, getAddress, isAddressEqual } from "viem";
import {
  AddressName,
  Amount,
  type ConnectedAccount,
  useBalances,
  useSession,
  useSpendable,
  useToken,
} from "../../connection/index.ts";
import { useAddressQuery } from "../../lib/location.ts";
import { useIsHistoryPartial, useMarket } from "../../market/index.ts";
import { sumEntries } from "../../market/ledger.ts";
import { TokenChoice, useTokenChoice } from "../../parts/token-choice.tsx";
import { routes } from "../../routes.ts";
import { Connect } from "../../shell/connect.tsx";
import { ButtonLink, Card, Empty, ErrorNote, Page, Stat } from "../../ui/index.ts";
import styles from "./account.module.css";
import { Activity } from "./activity.tsx";
import { BurnerCard } from "./burner-card.tsx";
import { HeldBonds } from "./held-bonds.tsx";
import { KeysCard } from "./keys-card.tsx";
import { RunMoney } from "./run-money.tsx";
import { Transfers } from "./transfer.tsx";
import { useLedger } from "./use-ledger.ts";
import { useOrderFunds } from "./use-order-funds.ts";

/** The connected account's balance and ledger, and the keys in this browser. */
export default function AccountPage(): ReactNode {
  const { account, network } = useSession();
  const { movements } = useMarket("model").model;
  const choice = useTokenChoice();
  const listed = network.tokens.map(({ address }) => getAddress(address));
  const moved = movements.flatMap((each) =>
    account && isAddressEqual(each.account, account.address) ? each.token : [],
  );
  const unlisted = [...new Set(moved)].filter((token) => !listed.includes(getAddress(token)));

  const renderAccountExtras = (): ReactNode => {
    if (account?.isBurner) return <BurnerCard />;

    if (account === undefined) return undefined;
    return <RunMoney tokens={[...listed, ...unlisted]} account={account} />;
  };

  // Whoever came for a backup finds it first.
  const action = useAddressQuery()[0].get("keys");
  const keys = (
    <div className={`grid-2 ${styles.more}`}>
      <KeysCard action={action} />
      {renderAccountExtras()}
    </div>
  );

  return (
    <Page
      title="Account"
      lead={account && <AddressName address={account.address} isLinked={false} />}
      actions={
        <>
          <ButtonLink kind="quiet" href={routes.trust}>
            Who you trust
          </ButtonLink>
          <ButtonLink kind="quiet" href={routes.settings}>
            Settings
          </ButtonLink>
        </>
      }
    >
      {action !== null && keys}
      {account === undefined ? (
        <Empty>
          <p>Connect a wallet to see its balance and activity.</p>
          <Connect kind="primary" />
        </Empty>
      ) : (
        <>
          <TokenChoice label="Token" {...choice} />
          {[choice.token, ...unlisted].map((token) => (
            <Money key={account.address + token} token={token} account={account} />
          ))}
        </>
      )}
      {action === null && keys}
    </Page>
  );
}

function Money({ token, account }: { readonly token: Address; readonly account: ConnectedAccount }): ReactNode {
  const { balances, error } = useBalances(account.address, token);
  const spendable = useSpendable(token);
  const ledger = useLedger(account.address, token);
  const orders = useOrderFunds(account.address, token);
  const isPartial = useIsHistoryPartial();
  const { isConfigured } = useToken(token);
  const show = (value: bigint | undefined) => (value === undefined ? "…" : <Amount value={value} token={token} />);
  const { wallet, jobs, questions } = balances ?? {};
  const sumOrders = (kind: "escrow" | "payment"): bigint =>
    orders.rows.reduce((sum, row) => (row.kind === kind ? sum + row.amount : sum), 0n);
  const others = [
    { label: "Held for running jobs and questions", value: -sumEntries(ledger.entries, "escrow") },
    { label: "Set aside for runs with many inputs", value: ledger.check?.inBatches },
    { label: "Locked in bonds", value: jobs && jobs.locked + (questions?.locked ?? 0n) },
    { label: "Balance for orders", value: orders.balance },
    { label: "Held for running orders", value: -sumOrders("escrow") },
    {
      label: isPartial ? "Spent recently" : "Spent so far",
      value: -sumEntries(ledger.entries, "payment", "refund") - sumOrders("payment"),
    },
  ];
  return (
    <>
      <Card>
        <div className="stack-wide">
          <div className="row-apart">
            <div className={styles.total}>
              <Stat
                label="Available to spend"
                value={show(spendable)}
                note={isConfigured ? undefined : "This token isn't on the app's list."}
              />
            </div>
            <Transfers token={token} account={account} />
          </div>
          <div className="grid-3">
            <Stat label="In your wallet" value={show(wallet)} />
            <Stat
              label="Market balance"
              value={show(jobs && jobs.free + (questions?.free ?? 0n))}
              note={
                jobs && questions && jobs.free + questions.free > 0n ? (
                  <>
                    {show(jobs.free)} for jobs, {show(questions.free)} for questions
                  </>
                ) : undefined
              }
            />
            {others.map(({ label, value }) =>
              value ? <Stat key={label} label={label} value={show(value)} /> : undefined,
            )}
          </div>
          {error ? <ErrorNote error={error} /> : undefined}
        </div>
      </Card>
      <HeldBonds token={token} provider={account.address} />
      <Activity ledger={ledger} orders={orders} token={token} />
    </>
  );
}
