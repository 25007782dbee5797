import { settingsOf } from "./options.ts";
import type { ProgramDescription } from "./program.ts";

const PACKED_SETTING = "tree=packed";
const PACKED_LEAF = "keccak256(abi.encodePacked(account, beneficiary, amount))";

/** Warns about settings that may not do what their user expects. */
export function findSettingWarnings({ name }: ProgramDescription, args: readonly string[]): readonly string[] {
  // A program takes the first of a repeated setting.
  const { tree } = settingsOf([...args].reverse());
  const isPacked = name === "reward-root" && tree?.trim().toLowerCase() === "packed";
  if (!isPacked) return [];

  return [
    `With ${PACKED_SETTING}, each leaf is ${PACKED_LEAF}. A row without a beneficiary has its account in the leaf twice. The usual contract hashes only the account and the amount, so it can't pay from this root. Test a claim before you fund a contract.`,
  ];
}
