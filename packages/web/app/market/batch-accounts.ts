import { type Address, isAddressEqual } from "viem";
import type { MarketModel } from "./model.ts";

/**
 * Finds the accounts that paid for a wallet's batches, from the chain alone: the wallet made their first deposit, they
 * requested jobs, and they sent what was left back to it and to nobody else. A stranger can't add an account to these,
 * and one that the wallet only gave money to doesn't count.
 *
 * @returns Lowercase addresses.
 */
export function findBatchAccounts(
  { jobs, movements }: Pick<MarketModel, "jobs" | "movements">,
  owner: Address,
): Address[] {
  const areOwners = new Map<string, boolean>();
  const haveReturned = new Set<string>();

  for (const { kind, account, wallet } of movements) {
    if (wallet === undefined || isAddressEqual(account, owner)) continue;
    const key = account.toLowerCase();
    const isOwner = isAddressEqual(wallet, owner);

    if (kind === "withdrawn") {
      haveReturned.add(key);
      areOwners.set(key, isOwner && areOwners.get(key) === true);
    } else if (!areOwners.has(key)) areOwners.set(key, isOwner);
  }

  const requesters = new Set([...jobs.values()].map(({ facts }) => facts.request.requester.toLowerCase()));
  return [...haveReturned].filter((key) => areOwners.get(key) && requesters.has(key)) as Address[];
}
