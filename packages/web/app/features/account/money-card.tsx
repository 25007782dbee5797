import { readAmount, type Typed } from "@quorate/core";
import { depositTokens, type MarketClient, withdraw } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import type { Address, Hex } from "viem";
import { fundFromFaucet } from "../../connection/burner.ts";
import { Amount, type ConnectedAccount, useBalances, useSession, useToken } from "../../connection/index.ts";
import { amountText, formatAmount } from "../../lib/format.ts";
import { spending } from "../../market/index.ts";
import { Button, Card, Choices, ErrorNote, Hash, Note, Stat, TextField, Wait } from "../../ui/index.ts";

type MarketName = "jobs" | "questions";
type Action = "deposit" | "withdraw";

/** Money of one token: in the wallet and in both markets, and how it moves between them. */
export function MoneyCard({
  token,
  account,
}: {
  readonly token: Address;
  readonly account: ConnectedAccount;
}): ReactNode {
  const unit = useToken(token);
  const { questions } = useSession();
  const { balances, error } = useBalances(account.address, token);
  const lockedNote = (locked: bigint): ReactNode =>
    locked === 0n ? undefined : (
      <>
        available, and <Amount value={locked} token={token} /> locked in bonds
      </>
    );
  return (
    <Card
      title={`${unit.symbol}`}
      aside={unit.isConfigured ? undefined : <span className="soft small">not on this app's list</span>}
    >
      <div className="stack-wide">
        {error ? <ErrorNote error={error} /> : undefined}
        {balances === undefined ? (
          error ? undefined : (
            <Wait>Reading your balances from the chain</Wait>
          )
        ) : (
          <div className="grid-3">
            <Stat label="In your wallet" value={<Amount value={balances.wallet} token={token} />} />
            <Stat
              label="Balance for jobs"
              value={<Amount value={balances.jobs.free} token={token} />}
              note={lockedNote(balances.jobs.locked)}
            />
            {balances.questions === undefined ? undefined : (
              <Stat
                label="Balance for questions"
                value={<Amount value={balances.questions.free} token={token} />}
                note={lockedNote(balances.questions.locked)}
              />
            )}
          </div>
        )}
        <p className="soft small">
          You don't have to deposit first. Jobs and questions take what's missing from your wallet. Money that comes
          back stays in your balance until you withdraw it.
        </p>
        <Transfer token={token} account={account} hasQuestions={questions !== undefined} />
        <Faucet token={token} account={account} />
      </div>
    </Card>
  );
}

type Done = { readonly words: string; readonly hash: Hex };

function Transfer({
  token,
  account,
  hasQuestions,
}: {
  readonly token: Address;
  readonly account: ConnectedAccount;
  readonly hasQuestions: boolean;
}): ReactNode {
  const unit = useToken(token);
  const { jobs, questions } = useSession();
  const { balances, refetch } = useBalances(account.address, token);
  const [action, setAction] = useState<Action>("deposit");
  const [market, setMarket] = useState<MarketName>("jobs");
  const [text, setText] = useState("");
  const [step, setStep] = useState<string>();
  const [error, setError] = useState<unknown>();
  const [done, setDone] = useState<Done>();
  const most =
    action === "deposit" ? balances?.wallet : (market === "jobs" ? balances?.jobs : balances?.questions)?.free;
  const typed: Typed<bigint> | undefined = text.trim() === "" ? undefined : readAmount(text, unit);
  const amount = typed?.value;
  const problem = problemOf(typed, most, (value) => formatAmount(value, unit), action);
  const client = market === "jobs" ? jobs : questions;
  const place = market === "jobs" ? "job market" : "question market";
  const isReady = amount !== undefined && problem === undefined && client?.wallet !== undefined;

  const send = async (target: MarketClient, value: bigint): Promise<void> => {
    setError(undefined);
    setDone(undefined);
    try {
      const hash = await spending(`account-${target.market}`, () =>
        action === "deposit"
          ? pay(target, token, value, setStep)
          : take(target, token, account.address, value, setStep),
      );
      const moved = action === "deposit" ? `went into the ${place}` : "went to your wallet";
      setDone({ words: `${formatAmount(value, unit)} ${moved}.`, hash });
      setText("");
      refetch();
    } catch (thrown) {
      setError(thrown);
    } finally {
      setStep(undefined);
    }
  };

  return (
    <div className="stack">
      <Choices
        label="What to do"
        value={action}
        onChange={setAction}
        options={[
          { id: "deposit", title: "Deposit", note: "from your wallet into a market" },
          { id: "withdraw", title: "Withdraw", note: "your available balance, to your wallet" },
        ]}
      />
      {hasQuestions ? (
        <Choices
          label="Market"
          value={market}
          onChange={setMarket}
          options={[
            { id: "jobs", title: "Job market", note: "pays for jobs, holds providers' bonds" },
            { id: "questions", title: "Question market", note: "pays for answers, holds data providers' bonds" },
          ]}
        />
      ) : undefined}
      <TextField
        label={action === "deposit" ? "Amount to deposit" : "Amount to withdraw"}
        value={text}
        onChange={setText}
        unit={unit.symbol}
        inputMode="decimal"
        error={problem}
        hint={most === undefined ? undefined : `At most ${formatAmount(most, unit)}.`}
      />
      <div className="row">
        <Button
          kind="primary"
          isDisabled={!isReady || step !== undefined}
          onPress={() => {
            if (client !== undefined && amount !== undefined) void send(client, amount);
          }}
        >
          {action === "deposit" ? `Deposit into the ${place}` : `Withdraw from the ${place}`}
        </Button>
        <Button
          isDisabled={most === undefined || most === 0n || step !== undefined}
          onPress={() => setText(amountText(most ?? 0n, unit.decimals))}
        >
          Use the maximum
        </Button>
        {account.isOnWrongNetwork ? (
          <span className="soft small">Switch your wallet's network first.</span>
        ) : client?.wallet === undefined ? (
          <span className="soft small">Waiting for your wallet to be ready.</span>
        ) : amount === undefined ? (
          <span className="soft small">Type an amount first.</span>
        ) : (
          <span className="soft small">
            This is {amountText(amount, unit.decimals)} {unit.symbol}.
          </span>
        )}
      </div>
      {step === undefined ? undefined : <Wait>{step}</Wait>}
      {error ? <ErrorNote error={error} /> : undefined}
      {done === undefined ? undefined : (
        <Note tone="good">
          <p>{done.words}</p>
          <span className="soft small">
            Transaction <Hash value={done.hash} label="transaction hash" />
          </span>
        </Note>
      )}
    </div>
  );
}

function problemOf(
  typed: Typed<bigint> | undefined,
  most: bigint | undefined,
  words: (value: bigint) => string,
  action: Action,
): string | undefined {
  if (typed === undefined) return undefined;
  if (typed.problem !== undefined) return `This ${typed.problem}`;
  if (typed.value === 0n) return "Enter an amount above 0.";
  if (most !== undefined && typed.value > most) {
    return action === "deposit"
      ? `Your wallet has ${words(most)}.`
      : `Only ${words(most)} are available. Bonds stay locked.`;
  }
  return undefined;
}

async function pay(client: MarketClient, token: Address, amount: bigint, say: (step: string) => void): Promise<Hex> {
  const { hash } = await depositTokens(client, {
    token,
    amount,
    onStep(step) {
      if (step === "permit")
        say("Waiting for your wallet: first a signature that lets the market take this amount, then the transaction");
      else if (step === "approve")
        say("Waiting for your wallet: this token needs two transactions, first the approval");
      else say("Waiting for your wallet: the deposit itself");
    },
    onApprovalSent: () => say("Waiting for the chain"),
    onSent: () => say("Waiting for the chain"),
  });
  return hash;
}

async function take(
  client: MarketClient,
  token: Address,
  to: Address,
  amount: bigint,
  say: (step: string) => void,
): Promise<Hex> {
  say("Waiting for your wallet. Look for its window");
  const { hash } = await withdraw(client, { token, to, amount, onSent: () => say("Waiting for the chain") });
  return hash;
}

function Faucet({ token, account }: { readonly token: Address; readonly account: ConnectedAccount }): ReactNode {
  const { isLocal, network, publicClient } = useSession();
  const { refetch } = useBalances(account.address, token);
  const [isAsking, setAsking] = useState(false);
  const [error, setError] = useState<unknown>();
  const configured = network.tokens.find(({ address }) => address === token);
  if (!isLocal || configured === undefined) return;
  const ask = async (): Promise<void> => {
    setAsking(true);
    setError(undefined);
    try {
      await fundFromFaucet(publicClient, account.address, token, configured.decimals);
      refetch();
    } catch (thrown) {
      setError(thrown);
    } finally {
      setAsking(false);
    }
  };
  return (
    <div className="stack-tight">
      <div className="row">
        <Button isSmall isDisabled={isAsking} onPress={() => void ask()}>
          Get test tokens
        </Button>
        {isAsking ? (
          <Wait>Waiting for the local chain to send gas money and test tokens</Wait>
        ) : (
          <span className="soft small">5000 {configured.symbol} and some gas money, all worth nothing.</span>
        )}
      </div>
      {error ? <ErrorNote error={error} /> : undefined}
    </div>
  );
}
