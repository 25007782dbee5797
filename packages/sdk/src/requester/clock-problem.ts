import type { RelayClient } from "@quorate/wire";

/**
 * Says that this machine's clock is wrong, when the relays show it.
 *
 * @param relays Relay client.
 * @returns A sentence and what to do; undefined when the clock is right, or nothing is known of it.
 */
export function clockProblem(relays: RelayClient): string | undefined {
  const behindS = relays.clockBehindS?.();
  if (behindS === undefined) return undefined;
  const isBehind = behindS > 0;
  const effect = isBehind
    ? "you can't see their newest messages"
    : "messages look expired to you, and yours are refused";
  return `Your clock is ${spanOf(Math.abs(behindS))} ${isBehind ? "behind" : "ahead of"} the relays, so ${effect}. Set your clock, then try again.`;
}

function spanOf(seconds: number): string {
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} minutes` : `${Math.round(minutes / 60)} hours`;
}
