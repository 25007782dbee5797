import { settingsOf } from "@quorate/programs/internal";
import { type Address, isAddress, zeroAddress } from "viem";
import { compareBalances, type RewardScope } from "../../chain/origins/compare-balances.ts";
import { NoAnswer, type OriginEndpoints } from "../../chain/origins/endpoints.ts";
import type { ChainOrigin } from "../../chain/origins/recipe.ts";
import { listChainCaveats } from "../verdict/describe-origins.ts";
import type { OriginWording } from "../verdict/origin-wording.ts";

/** A table that was read from a chain, and where. */
export type ChainTable = {
  readonly origin: ChainOrigin;
  readonly bytes: Uint8Array;
  readonly isFromCreation: boolean;
  readonly endpoints: OriginEndpoints;
};

/** Why a table may not give a token's balances. `isContradicted` means that the token itself reports others. */
export type HoldersDoubt = { readonly words: string; readonly isContradicted?: boolean };

const ERC20_TRANSFER = "Transfer(address indexed from, address indexed to, uint256 value)";

/**
 * Checks that a table is a token's whole history, which `holder-rewards` needs and can't tell by itself.
 *
 * @param args - The program's settings.
 * @throws Only the signal's reason.
 */
export async function findHoldersDoubt(
  table: ChainTable,
  args: readonly string[],
  wording: OriginWording,
): Promise<HoldersDoubt | undefined> {
  const { origin, isFromCreation } = table;
  if (origin.kind !== "events" || origin.event !== ERC20_TRANSFER) return { words: wording.notTransfers };

  const scope = parseScope(args);
  if (scope.earlierBlocks.some((block) => block > origin.block)) return { words: wording.earlyEnd };

  const doubt = await findBalanceDoubt(table, scope, wording);
  const gaps = isFromCreation ? listChainCaveats(origin, wording) : [wording.lateStart];
  const sentences = doubt === undefined ? gaps : [doubt.words, ...gaps];
  return sentences.length === 0 ? undefined : { ...doubt, words: sentences.join(" ") };
}

async function findBalanceDoubt(
  { origin, bytes, endpoints }: ChainTable,
  scope: RewardScope,
  wording: OriginWording,
): Promise<HoldersDoubt | undefined> {
  try {
    const comparison = await compareBalances(origin, bytes, scope, endpoints);
    if (comparison === "equal") return undefined;
    if (comparison === "unanswered") return { words: wording.notCompared(wording.noBalances) };

    const { block, account, listed, reported } = comparison;
    const words =
      account === undefined
        ? wording.supplyDiffers(block, String(listed), String(reported))
        : wording.balanceDiffers(block, account, String(listed), String(reported));
    return { words, isContradicted: true };
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return { words: wording.notCompared(wording.obstacles[error.obstacle]) };
  }
}

/** Reads the settings as the program does. What it would reject doesn't matter, because there is no result then. */
function parseScope(args: readonly string[]): RewardScope {
  const { earlier = "", exclude = "" } = settingsOf(args);
  const split = (list: string): readonly string[] => list.toLowerCase().match(/[^\s,]+/g) ?? [];

  // The program ignores invisible characters in a block number.
  const earlierBlocks = split(earlier).map((round) => Number(round.replace(/:.*|\D/g, "")));
  const excluded = split(exclude).filter((text): text is Address => isAddress(text) && text !== zeroAddress);
  return { earlierBlocks, excluded: new Set(excluded) };
}
