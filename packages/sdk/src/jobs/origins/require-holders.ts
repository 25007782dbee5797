import { FatalError } from "@quorate/core";
import { listHoldersDoubts } from "../../verify/compare/holders.ts";
import { readBalances } from "../../verify/read/read-origins.ts";
import { describeHoldersDoubts } from "../../verify/verdict/describe-origins.ts";
import { originWording as wording } from "../../verify/wording/origins.ts";
import { type FetchedOrigin, findChainTable } from "./fetch-origins.ts";

/**
 * Checks the data of `holder-rewards` before payment, as a certificate's reader will afterward.
 *
 * @returns A warning, if the holders can't be confirmed.
 * @throws FatalError `ORIGIN_MISMATCH` if the token reports other balances.
 */
export async function requireHolders(
  [fetched]: readonly FetchedOrigin[],
  args: readonly string[],
): Promise<string | undefined> {
  if (fetched === undefined || fetched.origin.kind === "job")
    return `${wording.notFromChain} A certificate will say so. Use an origin with the token's Transfer events.`;

  const table = findChainTable(fetched);
  if (table === undefined) return wording.notCompared("Pass the objects that fetchOrigins returned, not copies.");

  const doubts = listHoldersDoubts(table, args, await readBalances(table.origin, table.bytes, args, table.endpoints));
  if (doubts.length === 0) return undefined;

  const words = describeHoldersDoubts(doubts, wording);
  if (doubts.some(({ code }) => code === "otherBalance")) {
    throw new FatalError(
      "ORIGIN_MISMATCH",
      `The rewards wouldn't match what the token reports. ${words} Start the recipe at the token's creation. ` +
        "If its balances change without Transfer events, list the amounts yourself and use reward-root.",
    );
  }
  return `Holders may be missing or wrong. ${words}`;
}
