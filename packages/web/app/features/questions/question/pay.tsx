import { type Circuit, verificationKeyFor } from "@quorate/proofs/internal";
import type { ConsentFile, QueryClient } from "@quorate/sdk/internal/queries";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useMemo, useRef, useState } from "react";
import type { OwnQuestion } from "../../../connection/asker.ts";
import { Amount, useBalances, useSession } from "../../../connection/index.ts";
import { useQueryClient } from "../../../connection/query-client.ts";
import { knownKeys } from "../../../connection/verifiers.ts";
import { requestPersistence } from "../../../data/persistence.ts";
import { explain } from "../../../lib/explain.ts";
import { SlowTransaction } from "../../../parts/slow-transaction.tsx";
import { Button, Card, Checkbox, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { Deadline, Price } from "../parts.tsx";
import { useIsAsker } from "./use-is-asker.tsx";

/** Sends the question and pays. The SDK rejects a quote that is worse than the offer shown here. */
export function Pay({ record, view, consent }: OwnQuestion & { readonly consent: ConsentFile | undefined }): ReactNode {
  const client = useQueryClient();
  const { canSign, notice } = useIsAsker(record);
  const [nothingIsPending, setNothingIsPending] = useState(false);
  const { price, bond, window } = record.quote?.quote ?? record.offer;
  const { token, circuit, verifierCodeHash } = record.offer;
  const { network } = useSession();
  const key = useMemo(
    () => verificationKeyFor(circuit as Circuit, verifierCodeHash, knownKeys(network)),
    [circuit, verifierCodeHash, network],
  );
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
      const { startQuery } = await import("../workflow.ts");
      await startQuery(
        client as QueryClient,
        { queryId: record.queryId, consent: consent?.consent },
        { signal, raiseFee, nothingIsPending, withoutKey: true },
      );
    },
  });
  const isLost = paying.error !== null && explain(paying.error).code === "TRANSACTION_UNKNOWN";
  const waiting = record.transactions.findLast(({ purpose }) => purpose === "ask");
  return (
    <Card title="They agreed" aside={<Deadline at={view.deadline} />}>
      <div className="stack">
        <Price price={price} bond={bond} window={window} token={token} />
        {missing === price ? undefined : (
          <p className="soft small">
            <Amount value={price - missing} token={token} /> of it comes from your market balance.
          </p>
        )}
        {view.stage === "prepared" || paying.isPending ? undefined : (
          <p>You started this earlier. It's safe to continue: a question is never paid for twice.</p>
        )}
        {isShort ? (
          <Note tone="warn">
            <p>
              You need <Amount value={missing} token={token} /> in your wallet. Top it up, then pay here.
            </p>
          </Note>
        ) : undefined}
        {key === undefined ? (
          <Note tone="warn">
            <p>
              This app doesn't have the key to check the proof, so the answer may be wrong. Reload the page. If that
              doesn't help, tell whoever runs this site.
            </p>
          </Note>
        ) : undefined}
        {notice}
        <div className="row">
          <Button
            kind="primary"
            isDisabled={!canSign || isShort || balances === undefined || paying.isPending}
            onPress={() => {
              requestPersistence();
              paying.mutate(false);
            }}
          >
            {view.stage === "asking" ? (
              "Continue"
            ) : (
              <span>
                Pay <Amount value={price} token={token} /> for the answer
              </span>
            )}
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
