import { getChainTimeouts } from "@quorate/chain/internal";
import { type ReactNode, useEffect, useState } from "react";
import { useSession } from "../connection/index.ts";
import { Button, Note } from "../ui/index.ts";

/** Advice for a transaction that stays pending. Shows nothing while it's too early to tell. */
export function SlowTransaction({
  sentAt,
  onRaise,
}: {
  /** Unix ms. */
  readonly sentAt: number;
  /** Asks the wallet to send it again with a higher fee. */
  readonly onRaise: () => void;
}): ReactNode {
  const { account, network } = useSession();
  const { stuckMs } = getChainTimeouts(network.chainId);
  const [isSlow, setSlow] = useState(false);
  useEffect(() => {
    setSlow(false);
    const timer = setTimeout(() => setSlow(true), Math.min(stuckMs, Math.max(0, sentAt + stuckMs - Date.now())));
    return () => clearTimeout(timer);
  }, [sentAt, stuckMs]);
  if (!isSlow) return;
  return (
    <Note>
      <p>
        <strong>No block has taken your transaction yet.</strong> Gas may cost more now than the fee it offers.{" "}
        {account?.isBurner === true
          ? "The app sends it again with a higher fee."
          : "Send it again with a higher fee, here or in your wallet. Only one of the two counts, so you pay once."}
      </p>
      {account?.isBurner === true ? undefined : (
        <Button isSmall onPress={onRaise}>
          Ask my wallet for a higher fee
        </Button>
      )}
    </Note>
  );
}
