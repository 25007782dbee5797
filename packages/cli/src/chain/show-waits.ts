// Says what a command is waiting for on chain, and about how long.
import { getChainTimeouts, isLocalChain } from "@quorate/chain";
import type { ChainWait } from "@quorate/sdk";
import type { Context } from "../framework/context.ts";
import { formatDuration } from "../input/units.ts";

/** Shows a step that sends transactions, with the time that each takes to be confirmed. */
export function showSending(context: Context, step: string): void {
  const { chainId, confirmations } = context.network().network;
  const time = formatDuration(getChainTimeouts(chainId, confirmations).confirmationMs / 1_000);
  context.output.progress(isLocalChain(chainId) ? step : `${step} (about ${time} per transaction)`);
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
