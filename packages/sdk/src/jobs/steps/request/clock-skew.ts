import type { RelayClient } from "@quorate/wire";

/** Describes this machine's clock skew, as measured against the relays. Undefined if there's none, or it's unknown. */
export function describeClockSkew(relays: RelayClient): string | undefined {
  const behindS = relays.clockBehindS?.();
  if (behindS === undefined) return undefined;
  const isBehind = behindS > 0;
  const effect = isBehind
    ? "you can't see their newest messages"
    : "messages look expired to you, and yours are refused";
  return (
    `Your clock is ${formatDuration(Math.abs(behindS))} ${isBehind ? "behind" : "ahead of"} the relays, ` +
    `so ${effect}. Set your clock, then try again.`
  );
}

function formatDuration(seconds: number): string {
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} minutes` : `${Math.round(minutes / 60)} hours`;
}
