import type { ProgramDescription } from "./program.ts";
import { getLeafFormula, getRewardTree } from "./reward-trees.ts";

const PACKED_SETTING = "tree=packed";
const USUAL_SETTING = "tree=merkletreejs";

/** Warns about settings that may not do what their user expects. */
export function findSettingWarnings({ name }: ProgramDescription, args: readonly string[]): readonly string[] {
  if (name !== "reward-root" || getRewardTree(args) !== "packed") return [];

  const leaf = getLeafFormula("packed");
  return [
    `With ${PACKED_SETTING}, each leaf is ${leaf}. A row without a beneficiary has its account in the leaf twice. The usual contract hashes only the account and the amount, and needs ${USUAL_SETTING}. Test a claim before you fund a contract.`,
  ];
}
