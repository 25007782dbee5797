import { settingsOf } from "./options.ts";

const ACCOUNT_AND_AMOUNT = "keccak256(abi.encodePacked(account, amount))";

/** The leaf of each `tree`, in Solidity. */
const LEAVES: ReadonlyMap<string, string> = new Map([
  ["standard", "keccak256(bytes.concat(keccak256(abi.encode(account, amount))))"],
  ["packed", "keccak256(abi.encodePacked(account, beneficiary, amount))"],
  ["merkletreejs", ACCOUNT_AND_AMOUNT],
  ["merkletreejs-sorted", ACCOUNT_AND_AMOUNT],
  ["uniswap", "keccak256(abi.encodePacked(index, account, amount))"],
]);

/** The tree that these arguments of `reward-root` choose. */
export function getRewardTree(args: readonly string[]): string {
  // A program takes the first of a repeated setting.
  return normalize(settingsOf(args.toReversed()).tree) || "standard";
}

/** Undefined for an unknown tree. */
export function getLeafFormula(tree: string): string | undefined {
  return LEAVES.get(tree);
}

/** Whether `reward-root` 1.2 refuses these settings. A misspelled tree counts, so that the error lists every tree. */
export function needsMoreTrees(settings: Readonly<Record<string, string>> = {}): boolean {
  return !["", "standard", "packed"].includes(normalize(settings.tree)) || normalize(settings.for) === "all";
}

function normalize(value = ""): string {
  return value.trim().toLowerCase();
}
