import { challengeMessage, checkChallengeDestination, type Receipt, receiptToJson } from "@quorate/proofs/internal";
import { type QueryRecord, returnWithReceipt } from "@quorate/sdk/internal/queries";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { Button, ErrorNote, Wait } from "../../../ui/index.ts";
import type { Returning } from "../returning.ts";
import { useIsAsker } from "./use-is-asker.tsx";

/** Returns the receipt to the site that requested it, with a signature if it asked for one. */
export function TakeBack({
  record,
  receipt,
  returning: { back, challenge },
}: {
  readonly record: QueryRecord;
  readonly receipt: Receipt;
  readonly returning: Returning;
}): ReactNode {
  const { questions } = useSession();
  const { canSign, notice } = useIsAsker(record);
  const { host } = new URL(back);
  const going = useMutation({
    mutationFn: async () => {
      // A stored address may never have been checked.
      if (challenge !== undefined) checkChallengeDestination(challenge, back);
      const wallet = questions?.wallet;
      const signature =
        challenge === undefined || wallet?.account === undefined
          ? undefined
          : await wallet.signMessage({ account: wallet.account, message: challengeMessage(receipt, challenge) });
      location.assign(returnWithReceipt(back, { receipt: receiptToJson(receipt), signature }));
    },
  });
  return (
    <div className="stack">
      <p>
        {host} gets the receipt with this answer, and can show it to others.
        {challenge === undefined ? "" : " Your wallet signs that the receipt is yours."}
      </p>
      <p>
        You go back to <code>{back}</code>
      </p>
      {challenge === undefined ? undefined : notice}
      <div className="row">
        <Button
          kind="primary"
          isDisabled={going.isPending || (challenge !== undefined && !canSign)}
          onPress={() => going.mutate()}
        >
          Take the receipt to {host}
        </Button>
        {going.isPending && challenge !== undefined ? <Wait>Confirm in your wallet</Wait> : undefined}
      </div>
      {going.error === null ? undefined : <ErrorNote error={going.error} />}
    </div>
  );
}
