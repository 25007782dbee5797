import { claimQuarantine, getQuarantine, getStanding } from "@quorate/sdk";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useMemo, useState } from "react";
import { type Address, isAddressEqual } from "viem";
import { AddressName, Amount, type ConnectedAccount, useSession } from "../../connection/index.ts";
import { count } from "../../lib/format.ts";
import { type Movement, spending, useMarket } from "../../market/index.ts";
import { Age, JobLink } from "../../parts/job-table.tsx";
import { TokenChoice, useTokenChoice } from "../../parts/token-choice.tsx";
import { routes } from "../../routes.ts";
import { Connect } from "../../shell/connect.tsx";
import {
  Button,
  ButtonLink,
  Card,
  type Column,
  Empty,
  ErrorNote,
  Hash,
  LongTable,
  Note,
  Page,
  Wait,
} from "../../ui/index.ts";
import { BurnerCard } from "./burner-card.tsx";
import { KeysCard } from "./keys-card.tsx";
import { MoneyCard } from "./money-card.tsx";
import { RunMoney } from "./run-money.tsx";
import { Spending } from "./spending.tsx";

/** Money, keys and history of who is connected. */
export default function AccountPage(): ReactNode {
  const { account } = useSession();
  return (
    <Page
      title="Account"
      lead={
        account === undefined ? (
          "Your money, and the keys saved in this browser."
        ) : (
          <AddressName address={account.address} isLinked={false} />
        )
      }
      actions={
        <>
          <ButtonLink href={routes.trust}>Who you trust</ButtonLink>
          <ButtonLink href={routes.settings}>Settings</ButtonLink>
        </>
      }
    >
      {account === undefined ? (
        <Empty>
          <p>Connect a wallet to see and move its money.</p>
          <Connect kind="primary" />
        </Empty>
      ) : (
        <Owner account={account} />
      )}
      <KeysCard />
      {account?.isBurner ? <BurnerCard /> : undefined}
    </Page>
  );
}

function Owner({ account }: { readonly account: ConnectedAccount }): ReactNode {
  const { model } = useMarket("model");
  const { network } = useSession();
  const own = account.address.toLowerCase();
  const movements = useMemo(
    () => model.movements.filter((entry) => entry.account.toLowerCase() === own).reverse(),
    [model.movements, own],
  );
  const tokens = useMemo(() => {
    const all = [...network.tokens.map(({ address }) => address), ...movements.map(({ token }) => token)];
    return [...new Map(all.map((token) => [token.toLowerCase(), token])).values()];
  }, [network, movements]);
  const choice = useTokenChoice();
  const unlisted = tokens.filter((token) => !network.tokens.some(({ address }) => isAddressEqual(address, token)));
  return (
    <>
      <TokenChoice label="Token" {...choice} />
      {[choice.token, ...unlisted].map((token) => (
        <MoneyCard key={token} token={token} account={account} />
      ))}
      <Spending account={account.address} />
      {account.isBurner || account.isContract ? undefined : <RunMoney tokens={tokens} account={account} />}
      {tokens.map((token) => (
        <Quarantine key={token} token={token} account={account} />
      ))}

      <Card title="Money in and out">
        {movements.length === 0 ? (
          <Empty>You haven't deposited or withdrawn anything yet.</Empty>
        ) : (
          <LongTable
            label="Money in and out"
            columns={movementColumns}
            rows={movements}
            keyOf={({ transaction, logIndex }) => `${transaction}/${logIndex}`}
            moreLabel={(_, all) => `Show more of ${count(all, "movement")}`}
          />
        )}
      </Card>
    </>
  );
}

const kinds: Readonly<Record<Movement["kind"], string>> = {
  deposited: "Deposited",
  withdrawn: "Withdrawn",
  quarantined: "Bond put on hold",
  claimed: "Bond taken back",
  burnt: "Bond lost",
};

const movementColumns: readonly Column<Movement>[] = [
  { title: "What", cell: ({ kind }) => kinds[kind] },
  { title: "Amount", isNumber: true, cell: ({ amount, token }) => <Amount value={amount} token={token} /> },
  { title: "For", cell: ({ market }) => (market === "jobs" ? "Jobs" : "Questions") },
  {
    title: "Job",
    cell: ({ jobId }) => (jobId === undefined ? <span className="soft">none</span> : <JobLink jobId={jobId} />),
  },
  { title: "When", cell: ({ at }) => <Age at={at} /> },
  { title: "Transaction", cell: ({ transaction }) => <Hash value={transaction} label="transaction hash" /> },
];

/** Bonds of faults, once their probation has ended. */
function Quarantine({ token, account }: { readonly token: Address; readonly account: ConnectedAccount }): ReactNode {
  const { jobs, networkKey } = useSession();
  const { model } = useMarket("model");
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>();
  const provider = account.address;
  const faults = model.movements.filter(
    ({ kind, account: owner }) => kind === "quarantined" && owner.toLowerCase() === provider.toLowerCase(),
  ).length;
  const { data, refetch } = useQuery({
    queryKey: ["quarantine-entries", networkKey, provider, token, model.movements.length],
    enabled: faults > 0,
    queryFn: async () => {
      const { probation } = await getStanding(jobs, { provider });
      const numbers = Array.from({ length: probation }, (_, index) => index + 1);
      const entries = await Promise.all(
        numbers.map(async (number) => ({ number, ...(await getQuarantine(jobs, { provider, token, number })) })),
      );
      return entries.filter(({ amount }) => amount > 0n);
    },
  });
  if (data === undefined || data.length === 0) return;
  const claim = async (number: number): Promise<void> => {
    setBusy(true);
    setError(undefined);
    try {
      await spending(`quarantine-${provider}-${number}`, () => claimQuarantine(jobs, { provider, token, number }));
      await refetch();
    } catch (thrown) {
      setError(thrown);
    } finally {
      setBusy(false);
    }
  };
  return (
    <Card title="Bonds on hold">
      <ul className="stack-tight" aria-label="Bonds on hold">
        {data.map(({ number, amount, state }) => (
          <li key={number} className="row-apart">
            <span>
              <Amount value={amount} token={token} /> of probation {number}:{" "}
              {state === "held"
                ? "held until the probation ends"
                : state === "returnable"
                  ? "the probation ended well, so you can take it back"
                  : "you gave another wrong answer, so it's lost"}
            </span>
            {state === "returnable" ? (
              <Button isSmall isDisabled={isBusy || jobs.wallet === undefined} onPress={() => void claim(number)}>
                Take it back
              </Button>
            ) : undefined}
          </li>
        ))}
      </ul>
      {isBusy ? <Wait>Waiting for your wallet, then for the chain</Wait> : undefined}
      {error ? <ErrorNote error={error} /> : undefined}
      <Note>
        <p>
          How a probation ends: <a href={routes.provider(provider)}>your track record</a>.
        </p>
      </Note>
    </Card>
  );
}
