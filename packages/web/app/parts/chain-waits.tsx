import { getChainTimeouts } from "@quorate/chain/internal";
import type { ReactNode } from "react";
import { useSession } from "../connection/index.ts";
import { formatDuration } from "../lib/format.ts";
import { Wait } from "../ui/index.ts";

/** Says that a payment is waiting for the wallet, or for its confirmations. */
export function PaymentWait({ isSent }: { readonly isSent: boolean }): ReactNode {
  const { chainId, confirmations } = useSession().network;
  if (!isSent) return <Wait>Waiting for your wallet. Look for its window</Wait>;

  const time = formatEstimate(getChainTimeouts(chainId, confirmations).confirmationMs / 1_000);
  return <Wait>Waiting for the chain, about {time}</Wait>;
}

/** Says why a paid result isn't here yet. Without `seconds`, it gives the chain's usual time. */
export function FinalityWait({ seconds }: { readonly seconds?: number }): ReactNode {
  const { chainId, confirmations } = useSession().network;
  const time = formatEstimate(seconds ?? getChainTimeouts(chainId, confirmations).finalityMs / 1_000);
  return <Wait>Providers send the result once their payment is final, in about {time}</Wait>;
}

/** Rounds up, since screen readers announce every change. */
function formatEstimate(seconds: number): string {
  const step = seconds > 60 ? 30 : 10;
  return formatDuration(Math.ceil(seconds / step) * step);
}
