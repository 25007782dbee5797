import { emptyAccount, fundAccount } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import type { Address } from "viem";
import {
  Amount,
  type ConnectedAccount,
  type FoundPurse,
  findPurses,
  getPurseClient,
  useSession,
} from "../../connection/index.ts";
import { useTaskRuns } from "../../data/task-runs.ts";
import { useTask } from "../../lib/use-task.ts";
import { Button, Card, ErrorNote, Note, Wait } from "../../ui/index.ts";

/** For a withdrawal and what follows, twice over. */
const GAS = 500_000n;

/** Money in accounts that paid for runs, if this browser has forgotten them. */
export function RunMoney({
  tokens,
  account,
}: {
  readonly tokens: readonly Address[];
  readonly account: ConnectedAccount;
}): ReactNode {
  const { jobs, networkKey } = useSession();
  const { value: runs } = useTaskRuns(networkKey);
  const [found, setFound] = useState<readonly FoundPurse[]>();
  const { isBusy, error, run } = useTask();
  const look = async (): Promise<void> => {
    const known = new Set((runs ?? []).map(({ purse }) => purse));
    setFound((await findPurses(jobs, tokens)).filter(({ key }) => !known.has(key)));
  };
  const takeBack = async ({ key, token }: FoundPurse): Promise<void> => {
    const purse = getPurseClient(jobs, key);
    const { maxFeePerGas } = await jobs.public.estimateFeesPerGas();
    const address = purse.wallet?.account?.address ?? account.address;
    await fundAccount(jobs, { account: address, token, amount: 0n, gas: GAS * maxFeePerGas });
    await emptyAccount(purse, { token, to: account.address });
    await look();
  };
  return (
    <Card isPlain title="Money left from earlier runs">
      <div className="stack">
        <p className="soft">
          When you pay for several jobs at once, a separate account holds the money. Your wallet can find it, even if
          this browser has lost the run. It signs once, for free.
        </p>
        {found === undefined || isBusy ? (
          <div className="row">
            <Button isSmall isDisabled={isBusy || jobs.wallet === undefined} onPress={() => void run(look)}>
              Look for it
            </Button>
            {isBusy ? <Wait>Looking, once your wallet has signed</Wait> : undefined}
          </div>
        ) : found.length === 0 ? (
          <Note tone="good">
            <p>No forgotten money found.</p>
          </Note>
        ) : (
          found.map((purse) => (
            <div className="row" key={purse.key + purse.token}>
              <Amount value={purse.free} token={purse.token} />
              <Button isSmall onPress={() => void run(() => takeBack(purse))}>
                Take it back
              </Button>
            </div>
          ))
        )}
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
    </Card>
  );
}
