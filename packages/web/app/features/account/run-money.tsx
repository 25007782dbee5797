import { readGasPrice } from "@quorate/chain/internal";
import { type ReactNode, useState } from "react";
import type { Address } from "viem";
import {
  Amount,
  type ConnectedAccount,
  type FoundAccount,
  findPayingAccounts,
  getPayingClient,
  useSession,
} from "../../connection/index.ts";
import { readPayingKeys } from "../../data/paying-keys.ts";
import { readPayingSeeds } from "../../data/paying-seeds.ts";
import { useTaskRuns } from "../../data/task-runs.ts";
import { useTask } from "../../lib/use-task.ts";
import { Button, Card, ErrorNote, Note, Wait } from "../../ui/index.ts";

/** Twice the gas needed to empty a paying account. */
const GAS = 600_000n;

/** Recovers money from the paying accounts of batches that this browser no longer has. */
export function RunMoney({
  tokens,
  account,
}: {
  readonly tokens: readonly Address[];
  readonly account: ConnectedAccount;
}): ReactNode {
  const { jobs, networkKey } = useSession();
  const { value: runs } = useTaskRuns(networkKey);
  const [found, setFound] = useState<readonly FoundAccount[]>();
  const { isBusy, error, run } = useTask();
  const look = async (): Promise<void> => {
    const known = new Set((runs ?? []).map(({ purse }) => purse));
    const stored = { keys: await readPayingKeys(account.address), seeds: await readPayingSeeds() };
    setFound((await findPayingAccounts(jobs, tokens, stored)).filter(({ key }) => !known.has(key)));
  };
  const takeBack = async ({ key, token }: FoundAccount): Promise<void> => {
    const payer = getPayingClient(jobs, key);
    const gasPrice = await readGasPrice(jobs.public);
    const address = payer.wallet?.account?.address ?? account.address;
    const { emptyAccount, fundAccount } = await import("../../connection/funding.ts");
    await fundAccount(jobs, { account: address, token, amount: 0n, gas: GAS * gasPrice, nothingIsPending: true });
    await emptyAccount(payer, { token, to: account.address });
    await look();
  };

  const renderSearch = (): ReactNode => {
    if (found === undefined || isBusy)
      return (
        <div className="row">
          <Button
            isSmall
            isDisabled={isBusy || account.signsPrivately === undefined || jobs.wallet === undefined}
            onPress={() => void run(look)}
          >
            Look for it
          </Button>
          {isBusy ? (
            <Wait>{account.signsPrivately ? "Looking, once your wallet has signed" : "Looking for the money"}</Wait>
          ) : undefined}
        </div>
      );

    if (found.length === 0)
      return (
        <Note tone="good">
          <p>
            {account.signsPrivately
              ? "No forgotten money found."
              : "No forgotten money found with the keys in this browser."}
          </p>
        </Note>
      );

    return found.map((payer) => (
      <div className="row" key={payer.key + payer.token}>
        <Amount value={payer.free} token={payer.token} />
        <Button isSmall onPress={() => void run(() => takeBack(payer))}>
          Take it back
        </Button>
      </div>
    ));
  };

  return (
    <Card isPlain title="Money left from earlier runs">
      <div className="stack">
        <p className="soft">
          {account.signsPrivately
            ? "When you pay for several jobs at once, a separate account holds the money. Your wallet signs twice, for free, to find it. If you paid over WalletConnect, restore your keys from a file first."
            : "When you pay for several jobs at once, a separate account holds the money. If this browser has lost the run, restore your keys from a file first."}
        </p>
        {renderSearch()}
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
    </Card>
  );
}
