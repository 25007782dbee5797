// Says what a command is waiting for on chain, and about how long.
import { chainOf, getChainTimeouts } from "@quorate/chain/internal";
import type { ChainWait } from "@quorate/sdk/internal/steps";
import type { Context } from "../framework/context.ts";
import { formatDuration } from "../input/units.ts";

/** Shows a step that sends transactions, with the time that each takes to be confirmed. */
export function showSending(context: Context, step: string): void {
  context.output.progress(`${step} (${describeConfirmation(context)} per transaction)`);
}

/** Shows the wait for a settlement's confirmations, if the network has one. */
export function showConfirming(context: Context): void {
  if (context.network().network.confirmations > 1)
    context.output.progress(`waiting ${describeConfirmation(context)} for the chain to confirm the settlement`);
}

/** Describes the wait for offers. Without a timeout, it's the SDK's default. */
export function describeOffersWait(context: Context, timeoutMs: number | undefined): string {
  const { chainId, confirmations } = context.network().network;
  const { offersMs } = getChainTimeouts(chainId, confirmations);
  return `waiting for offers, at most ${formatDuration((timeoutMs ?? offersMs) / 1_000)}`;
}

/** Only a preset tells how long blocks take. */
function describeConfirmation(context: Context): string {
  const { chainId, confirmations } = context.network().network;
  if (chainOf(chainId) === undefined) return confirmations === 1 ? "one block" : `${confirmations} blocks`;
  return `about ${formatDuration(getChainTimeouts(chainId, confirmations).confirmationMs / 1_000)}`;
}

/** Creates a listener for `onWait`. A terminal counts down, and a log gets one line for each wait. */
export function showWaits({ output }: Pick<Context, "output">): (wait: ChainWait) => void {
  const shown = new Set<string>();
  return ({ jobId, reason, seconds }) => {
    const key = `${jobId} ${reason}`;
    if (shown.has(key) && !output.isLive) return;
    shown.add(key);

    const time = formatDuration(seconds);
    if (reason === "finality") output.progress(`waiting about ${time} for finality, after which providers deliver`);
    else if (reason === "delivery") output.progress(`waiting up to ${time} for a provider to deliver`);
    else
      output.warn(
        `The chain or your RPC endpoint hasn't advanced for ${time}, so the settlement may not be final. ` +
          "Providers aren't expected to deliver before it is.",
      );
  };
}
