import type { Hex } from "viem";
import type { Entry, EntryKind } from "../../market/ledger.ts";

/** A line of the ledger. A purchase has one, with its deposit, payment and refund. Amounts are in base units. */
export type LedgerRow = Pick<Entry, "at" | "transaction" | "amount"> & {
  readonly kind: EntryKind | "orderDeposit" | "orderWithdrawal";
  readonly subject?: { readonly kind: "job" | "question" | "order"; readonly id: Hex } | undefined;
  /** Of a purchase: what came from the wallet for it, and what came back. */
  readonly fromWallet?: bigint;
  readonly refunded?: bigint;
  /** The market balance after this line. Orders are paid from a balance of their own. */
  readonly balance?: bigint | undefined;
};

const PURCHASE_KINDS: readonly EntryKind[] = ["deposited", "escrow", "payment", "refund"];

/**
 * Merges each purchase's entries into one row, oldest first.
 *
 * @param opening - The balance before the first entry. Undefined until it's known.
 */
export function toRows(entries: readonly Entry[], opening: bigint | undefined): readonly LedgerRow[] {
  const groups = new Map<unknown, Entry[]>();
  for (const entry of entries) {
    const key = entry.subject !== undefined && PURCHASE_KINDS.includes(entry.kind) ? entry.subject.id : entry;
    groups.set(key, [...(groups.get(key) ?? []), entry]);
  }

  let balance = opening;
  return [...groups.values()].map((group) => {
    if (balance !== undefined) balance += sum(group);
    return { ...merge(group), balance };
  });
}

function merge(group: readonly Entry[]): LedgerRow {
  const payment = group.find(({ kind }) => kind === "escrow" || kind === "payment");
  if (payment === undefined) return { ...(group[0] as Entry), amount: sum(group) };

  const fromWallet = sum(group.filter(({ kind }) => kind === "deposited"));
  const refunded = sum(group.filter(({ kind }) => kind === "refund"));
  return { ...payment, amount: payment.amount + refunded, fromWallet, refunded };
}

function sum(entries: readonly Entry[]): bigint {
  return entries.reduce((total, { amount }) => total + amount, 0n);
}
