// A page follows every block only while somebody uses it or waits for something. Otherwise it spares its RPC endpoint.
import { useEffect } from "react";

/** How long a page counts as used after the last input or wait. */
const GRACE_MS = 10_000;

let waits = 0;
let lastUseAt = performance.now();

function noteUse(): void {
  lastUseAt = performance.now();
}

for (const type of ["pointermove", "pointerdown", "keydown", "scroll", "focus", "hashchange", "visibilitychange"])
  globalThis.addEventListener?.(type, noteUse, { capture: true, passive: true });

/** Whether this tab is being used, or waits for something on the chain. */
export function isAttended(): boolean {
  return waits > 0 || performance.now() - lastUseAt < GRACE_MS;
}

/** Keeps the tab following every block, until the returned function is called. */
export function holdAttention(): () => void {
  waits += 1;
  return () => {
    waits -= 1;
    noteUse();
  };
}

/** Keeps the tab following every block while a condition holds. */
export function useAttention(isWaiting: boolean): void {
  useEffect(() => (isWaiting ? holdAttention() : undefined), [isWaiting]);
}
