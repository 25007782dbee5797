import {
  challengeMessage,
  checkChallengeDestination,
  type Receipt as ReceiptData,
  receiptToJson,
} from "@quorate/proofs/internal";
import type { Asker, QueryRecord } from "@quorate/sdk/internal/queries";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { numberToHex } from "viem";
import { useAsker } from "../../../connection/asker.ts";
import { useSession } from "../../../connection/index.ts";
import { useSetting } from "../../../data/settings.ts";
import { downloadJson, toLinkPart } from "../../../lib/share.ts";
import { EvictionNote } from "../../../parts/eviction-note.tsx";
import { makeReceiptLink } from "../../../parts/receipt-link.ts";
import { LinkCode, SharedLink } from "../../../parts/shared-link.tsx";
import { routes } from "../../../routes.ts";
import { CopyTextButton } from "../../../ui/copy-text-button.tsx";
import { Button, Card, Disclosure, ErrorNote, TextField, Wait } from "../../../ui/index.ts";
import { type Returning, returningSetting } from "../returning.ts";
import { TakeBack } from "./take-back.tsx";
import { useIsAsker } from "./use-is-asker.tsx";

/** The receipt to hand on. */
export function Receipt({ record }: { readonly record: QueryRecord }): ReactNode {
  const asker = useAsker();
  const { networkKey, network, relays } = useSession();
  const code = useMutation({
    mutationFn: (shown: ReceiptData) => makeReceiptLink(receiptToJson(shown), numberToHex(shown.k), relays),
  });
  const receipt = useQuery({
    queryKey: ["receipt", networkKey, record.queryId],
    enabled: asker !== undefined,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: () => (asker as Asker).receipt(record.queryId),
  });
  const returning = useSetting<Returning>(returningSetting(record.queryId));

  const renderReceipt = (): ReactNode => {
    if (receipt.data !== undefined)
      return (
        <>
          {returning.value === undefined ? undefined : (
            <TakeBack record={record} receipt={receipt.data} returning={returning.value} />
          )}
          <SharedLink
            fragment={routes.receipt(toLinkPart(receiptToJson(receipt.data)))}
            label="Link to the receipt"
            copyLabel="Copy the link to the receipt"
          >
            <Button onPress={() => downloadJson("receipt.json", receiptToJson(receipt.data))}>
              Download the receipt
            </Button>
            {network.relays.length === 0 || code.data !== undefined ? undefined : (
              <Button isDisabled={code.isPending} onPress={() => code.mutate(receipt.data)}>
                Show a QR code
              </Button>
            )}
          </SharedLink>
          <EvictionNote />
          {code.data === undefined ? undefined : (
            <>
              <LinkCode text={code.data} label="QR code of the receipt" />
              <p className="soft small">The code works for a day.</p>
            </>
          )}
          {code.error === null ? undefined : <ErrorNote error={code.error} />}
          <Disclosure title="Prove the receipt is yours">
            <SignWords record={record} receipt={receipt.data} />
          </Disclosure>
        </>
      );
    if (receipt.error === null) return <Wait>Loading the receipt</Wait>;

    return undefined;
  };

  return (
    <Card isPlain title="Receipt">
      <div className="stack">
        <p>Show others this answer. Anyone with the receipt can check it, without a wallet. You can't take it back.</p>
        {receipt.error === null ? undefined : (
          <ErrorNote error={receipt.error} onRetry={() => void receipt.refetch()} />
        )}
        {renderReceipt()}
      </div>
    </Card>
  );
}

/** Signs a checker's challenge, which proves that the receipt isn't someone else's copy. */
function SignWords({ record, receipt }: { readonly record: QueryRecord; readonly receipt: ReceiptData }): ReactNode {
  const { questions } = useSession();
  const { canSign, notice } = useIsAsker(record);
  const [text, setText] = useState("");
  const signing = useMutation({
    mutationFn: async (words: string) => {
      checkChallengeDestination(words);
      const wallet = questions?.wallet;
      if (wallet?.account === undefined) return;
      return wallet.signMessage({ account: wallet.account, message: challengeMessage(receipt, words) });
    },
  });
  return (
    <div className="stack">
      <p className="soft">
        Anyone can copy a receipt. Whoever checks yours can give you a phrase to sign, which proves you're the one who
        asked. Only sign a phrase with their name in it. Otherwise they could use your signature elsewhere.
      </p>
      <TextField
        label="Phrase to sign"
        value={text}
        onChange={(next) => {
          setText(next);
          signing.reset();
        }}
      />
      {notice}
      <div className="row">
        <Button isDisabled={text === "" || !canSign || signing.isPending} onPress={() => signing.mutate(text)}>
          Sign it
        </Button>
        {signing.isPending ? <Wait>Confirm in your wallet</Wait> : undefined}
        {signing.data === undefined ? undefined : (
          <CopyTextButton text={signing.data} label="Copy the signature" done="Copied: now send it" />
        )}
      </div>
      {signing.error === null ? undefined : <ErrorNote error={signing.error} />}
    </div>
  );
}
