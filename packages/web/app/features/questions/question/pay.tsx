import { type QueryClient, startQuery } from "@quorate/sdk/queries";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useRef, useState } from "react";
import { type OwnQuestion, useQueryClient } from "../../../connection/asker.ts";
import { Amount, promptsInWords, useBalances, useSession } from "../../../connection/index.ts";
import { explain } from "../../../lib/explain.ts";
import { formatDuration } from "../../../lib/format.ts";
import { useChainTime } from "../../../market/index.ts";
import { SlowTransaction } from "../../../parts/slow-transaction.tsx";
import { Term } from "../../../parts/term.tsx";
import { Button, Card, Checkbox, Countdown, ErrorNote, Facts, Note, Wait } from "../../../ui/index.ts";
import { useIsAsker } from "./use-is-asker.tsx";

/** The provider's price, and the button that pays it. */
export function Pay({ record, view }: OwnQuestion): ReactNode {
  const client = useQueryClient();
  const now = useChainTime();
  const { account } = useSession();
  const { canSign, notice } = useIsAsker(record);
  const [nothingIsPending, setNothingIsPending] = useState(false);
  const { price = 0n, bond = 0n } = view;
  const { token } = record.offer;
  const { balances } = useBalances(record.asker, token);
  const free = balances?.questions?.free ?? 0n;
  const missing = price > free ? price - free : 0n;
  const isShort = balances !== undefined && missing > balances.wallet;
  const current = useRef<AbortController>(undefined);
  const paying = useMutation({
    mutationFn: async (raiseFee: boolean) => {
      const controller = new AbortController();
      const { signal } = controller;
      current.current?.abort();
      current.current = controller;
      await startQuery(
        client as QueryClient,
        { queryId: record.queryId },
        { signal, raiseFee, nothingIsPending, withoutKey: true },
      );
    },
  });
  const isLost = paying.error !== null && explain(paying.error).code === "TRANSACTION_UNKNOWN";
  const waiting = record.transactions.findLast(({ purpose }) => purpose === "ask");
  return (
    <Card
      title="Price"
      aside={
        view.deadline === undefined ? undefined : (
          <span className="soft small">
            <Countdown until={view.deadline} now={now} over="time's up" />
          </span>
        )
      }
    >
      <div className="stack">
        <Facts
          rows={[
            [
              "You pay",
              <strong key="p">
                <Amount value={price} token={token} />
              </strong>,
            ],
            [
              "If no answer comes",
              <span key="b">
                you get your money back, and the data provider loses its <Term of="bond">bond</Term> of{" "}
                <Amount value={bond} token={token} />
              </span>,
            ],
            ["Time to answer", formatDuration(record.quote?.quote.window ?? record.offer.window)],
            [
              "Paid from",
              balances === undefined ? (
                "loading your balances"
              ) : missing === 0n ? (
                "your available balance for questions"
              ) : (
                <span key="f">
                  {free === 0n ? undefined : (
                    <>
                      <Amount value={free} token={token} /> from your available balance and{" "}
                    </>
                  )}
                  <Amount value={missing} token={token} /> from your wallet, which has{" "}
                  <Amount value={balances.wallet} token={token} />
                </span>
              ),
            ],
            ["Your wallet asks you", promptsInWords(account, missing, "send the question")],
          ]}
        />
        {isShort ? (
          <Note tone="warn">
            <p>
              You need <Amount value={missing} token={token} /> in your wallet. Top it up, then pay here. The price
              stays valid for a while.
            </p>
          </Note>
        ) : undefined}
        {notice}
        <div className="row">
          <Button
            kind="primary"
            isDisabled={!canSign || isShort || balances === undefined || paying.isPending}
            onPress={() => paying.mutate(false)}
          >
            {view.stage === "asking" ? "Continue" : "Pay and ask"}
          </Button>
          {paying.isPending ? <Wait>Confirm in your wallet, then wait for the chain</Wait> : undefined}
        </div>
        {waiting !== undefined && canSign && (isLost || (paying.isPending && waiting.sentAt >= paying.submittedAt)) ? (
          <SlowTransaction sentAt={waiting.sentAt} onRaise={() => paying.mutate(true)} />
        ) : undefined}
        {isLost || record.askedWalletAt !== undefined ? (
          <Checkbox isSelected={nothingIsPending} onChange={setNothingIsPending} isDisabled={paying.isPending}>
            I checked my wallet's history. It has no payment for this question, sent or waiting.
          </Checkbox>
        ) : undefined}
        {paying.error === null ? undefined : <ErrorNote error={paying.error} />}
      </div>
    </Card>
  );
}
