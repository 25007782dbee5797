import type { ConnectedAccount } from "./session-provider.tsx";

/**
 * Says how many wallet prompts a payment takes.
 *
 * @param missing - Base units missing from the account's market balance.
 * @param act - What is paid for, after "to".
 */
export function promptsInWords(
  account: Pick<ConnectedAccount, "isContract" | "batchesCalls"> | undefined,
  missing: bigint,
  act: string,
): string {
  if (missing === 0n) return `once: to ${act}`;
  if (account?.batchesCalls === true) return `once: to pay in what is missing and to ${act}`;
  if (account?.isContract === true) return `three times: to approve what is missing, to pay it in, and to ${act}`;
  return `twice: to let the market take what is missing, and to ${act}. Some tokens need one or two more steps`;
}
