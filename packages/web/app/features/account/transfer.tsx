import { TEST_CHAINS } from "@quorate/chain/internal";
import type { MarketClient } from "@quorate/sdk";
import { withdraw } from "@quorate/sdk/actions";
import { type ReactNode, useState } from "react";
import type { Address, Hex } from "viem";
import { fundFromFaucet } from "../../connection/burner.ts";
import { Amount, type ConnectedAccount, useBalances, useSession, useToken } from "../../connection/index.ts";
import { amountText, formatAmount } from "../../lib/format.ts";
import { parseAmount } from "../../lib/parse-amount.ts";
import { useTask } from "../../lib/use-task.ts";
import { spending } from "../../market/index.ts";
import { Button, Choices, Dialog, ErrorNote, Hash, Note, TextField, Wait } from "../../ui/index.ts";

type Props = { readonly token: Address; readonly account: ConnectedAccount };

/** Buttons that move money between the wallet and the markets, and the faucet of a test chain. */
export function Transfers({ token, account }: Props): ReactNode {
  const { isLocal, network, publicClient, jobs } = useSession();
  const { symbol, decimals, isConfigured } = useToken(token);
  const [action, setAction] = useState<"deposit" | "withdraw">();
  const { isBusy, error, run } = useTask();

  // The token of `quorate launch`, which anyone can mint.
  const isMintable = symbol === "TEST" && TEST_CHAINS.includes(network.chainId);
  const mint = async (): Promise<void> => {
    const { mintTestTokens } = await import("../../connection/funding.ts");
    await mintTestTokens(jobs, { token, account: account.address, amount: 5_000n * 10n ** BigInt(decimals) });
  };
  const fund = () => run(isLocal ? () => fundFromFaucet(publicClient, account.address, token, decimals) : mint);

  return (
    <div className="row">
      {(isLocal || isMintable) && isConfigured ? (
        <Button kind="quiet" isSmall isDisabled={isBusy} onPress={() => void fund()}>
          Get test dollars
        </Button>
      ) : undefined}
      <Button isSmall onPress={() => setAction("deposit")}>
        Deposit
      </Button>
      <Button isSmall onPress={() => setAction("withdraw")}>
        Withdraw
      </Button>
      {error ? <ErrorNote error={error} /> : undefined}
      {action === undefined ? undefined : (
        <Dialog isOpen title={action === "deposit" ? "Deposit" : "Withdraw"} onClose={() => setAction(undefined)}>
          <TransferForm token={token} account={account} isDeposit={action === "deposit"} />
        </Dialog>
      )}
    </div>
  );
}

function TransferForm({ token, account, isDeposit }: Props & { readonly isDeposit: boolean }): ReactNode {
  const unit = useToken(token);
  const session = useSession();
  const { balances, refetch } = useBalances(account.address, token);
  const [market, setMarket] = useState<"jobs" | "questions">("jobs");
  const [text, setText] = useState("");
  const [step, setStep] = useState("");
  const [done, setDone] = useState<{ readonly amount: string; readonly hash: Hex }>();
  const { isBusy, error, run } = useTask();
  const client = session[market];
  const max = isDeposit ? balances?.wallet : balances?.[market]?.free;
  const { value: amount, problem } = parseAmount(text, unit);
  const limit = max === undefined ? undefined : `At most ${formatAmount(max, unit)}.`;

  const getAmountError = () => {
    if (amount === undefined) return problem;
    if (amount === 0n) return "Enter an amount above 0.";
    if (amount > (max ?? amount)) return limit;
    return undefined;
  };
  const objection = getAmountError();

  const send = async (target: MarketClient, value: bigint): Promise<void> => {
    const onSent = (): void => setStep("Waiting for the chain");
    const onStep = (next: string): void =>
      setStep(
        next === "deposit"
          ? "Confirm the deposit in your wallet"
          : "First, let the market take this amount in your wallet",
      );
    setDone(undefined);
    setStep("Confirm it in your wallet");
    const { hash } = await spending<{ readonly hash: Hex }>(`account-${target.market}`, () =>
      isDeposit
        ? import("../../connection/funding.ts").then(({ depositTokens }) =>
            depositTokens(target, { token, amount: value, onStep, onApprovalSent: onSent, onSent }),
          )
        : withdraw(target, { token, to: account.address, amount: value, onSent }),
    );
    setDone({ amount: formatAmount(value, unit), hash });
    setText("");
    refetch();
  };
  const balance = (name: typeof market) => <Amount value={balances?.[name]?.free ?? 0n} token={token} />;

  return (
    <div className="stack">
      <p className="soft">
        {isDeposit
          ? "You don't need to deposit first. Jobs and questions take what's missing from your wallet."
          : "Refunds and earnings stay in your market balance until you withdraw them."}
      </p>
      {balances?.questions === undefined ? undefined : (
        <Choices
          label="Balance"
          value={market}
          onChange={setMarket}
          options={[
            { id: "jobs", title: "For jobs", note: balance("jobs") },
            { id: "questions", title: "For questions", note: balance("questions") },
          ]}
        />
      )}
      <TextField
        label="Amount"
        value={text}
        onChange={setText}
        unit={unit.symbol}
        inputMode="decimal"
        error={text.trim() === "" ? undefined : objection}
        hint={limit}
      />
      <div className="row">
        <Button
          kind="primary"
          isDisabled={objection !== undefined || client?.wallet === undefined || isBusy}
          onPress={() => client && amount && void run(() => send(client, amount))}
        >
          {isDeposit ? `Deposit ${formatAmount(amount ?? 0n, unit)}` : `Withdraw ${formatAmount(amount ?? 0n, unit)}`}
        </Button>
        <Button kind="quiet" isDisabled={!max || isBusy} onPress={() => setText(amountText(max ?? 0n, unit.decimals))}>
          Use the maximum
        </Button>
      </div>
      {account.isOnWrongNetwork ? <p className="soft small">Switch your wallet's network first.</p> : undefined}
      {isBusy ? <Wait>{step}</Wait> : undefined}
      {error ? <ErrorNote error={error} /> : undefined}
      {done === undefined ? undefined : (
        <Note tone="good">
          <p>{isDeposit ? `${done.amount} went into your balance.` : `${done.amount} went to your wallet.`}</p>
          <Hash value={done.hash} label="transaction hash" />
        </Note>
      )}
    </div>
  );
}
