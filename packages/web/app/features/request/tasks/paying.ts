import type { ConnectedAccount } from "../../../connection/index.ts";

/**
 * Whether a batch pays from an account of its own. A wallet would prompt twice per job, and relays can't verify a
 * contract account's signatures.
 */
export function needsPurse(account: Pick<ConnectedAccount, "isBurner" | "isContract">, jobs: number): boolean {
  return !account.isBurner && (jobs > 1 || account.isContract === true);
}
