import type { OutboxStep } from "./types.ts";

/**
 * Every step after which the outbox may crash and must still take effect exactly once. The crash tests iterate over
 * this list. `broadcast-sent` is the only step at which the network knows more than the disk.
 */
export const outboxSteps: readonly OutboxStep[] = [
  "intent-stored",
  "nonce-stored",
  "raw-stored",
  "broadcast-sent",
  "broadcast-stored",
  "receipt-stored",
  "outcome-stored",
];
