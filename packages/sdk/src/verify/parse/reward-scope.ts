import { settingsOf } from "@quorate/programs/internal";
import { type Address, isAddress, zeroAddress } from "viem";
import type { RewardScope } from "../../chain/origins/compare-balances.ts";
import type { ChainOrigin } from "../../chain/origins/recipe.ts";

const ERC20_TRANSFER = "Transfer(address indexed from, address indexed to, uint256 value)";

/**
 * Reads the settings of `holder-rewards` as the program does. What it would reject doesn't matter, because there is no
 * result then.
 *
 * @returns The balances that decide the rewards, or why this origin can't give them.
 */
export function parseRewardScope(
  origin: ChainOrigin,
  args: readonly string[],
): RewardScope | "notTransfers" | "earlyEnd" {
  if (origin.kind !== "events" || origin.event !== ERC20_TRANSFER) return "notTransfers";

  const { earlier = "", exclude = "" } = settingsOf(args);
  const split = (list: string): readonly string[] => list.toLowerCase().match(/[^\s,]+/g) ?? [];

  // The program ignores invisible characters in a block number.
  const earlierBlocks = split(earlier).map((round) => Number(round.replace(/:.*|\D/g, "")));
  const excluded = split(exclude).filter((text): text is Address => isAddress(text) && text !== zeroAddress);
  if (earlierBlocks.some((block) => block > origin.block)) return "earlyEnd";

  return { earlierBlocks, excluded: new Set(excluded) };
}
