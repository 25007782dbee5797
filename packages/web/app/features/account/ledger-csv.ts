import { utf8 } from "@quorate/core/internal";
import { formatUnits } from "viem";
import type { Unit } from "../../lib/format.ts";
import { saveBytes } from "../../lib/save.ts";
import { toCsv } from "../../parts/result.ts";
import type { LedgerRow } from "./ledger-rows.ts";

const HEADINGS = "date,type,for,id,amount,from_wallet,refunded,running_balance,token,transaction".split(",");

/**
 * Downloads the ledger, oldest row first. The file is the same in every language.
 *
 * @param isPartial - Only recent blocks were read. The file's name says so.
 */
export function saveLedger(rows: readonly LedgerRow[], { decimals, symbol }: Unit, isPartial: boolean): void {
  const format = (amount: bigint | undefined): string => (amount === undefined ? "" : formatUnits(amount, decimals));

  const lines = rows
    .toSorted((a, b) => a.at - b.at)
    .map(({ at, kind, subject, amount, fromWallet, refunded, balance, transaction }) => [
      new Date(at * 1_000).toISOString(),
      kind,
      subject?.kind ?? "",
      subject?.id ?? "",
      ...[amount, fromWallet, refunded, balance].map(format),
      symbol,
      transaction,
    ]);
  saveBytes(isPartial ? "ledger-recent-only.csv" : "ledger.csv", utf8(toCsv([HEADINGS, ...lines])));
}
