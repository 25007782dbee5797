import type { ReadyDescription } from "../ready-description.ts";
import { decimalOption, overrideOptions } from "./shared.ts";

export const rewardRoot: ReadyDescription = {
  name: "reward-root",
  version: "1.0",
  title: "Reward root",
  about:
    "Turns a list of accounts and amounts into one number, a Merkle root. A contract that knows the root pays everybody on the list what it says, and nobody else. The amounts are all that an account ever earned, so next month's list replaces this one.",
  columns: [
    { name: "account", holds: "address", about: "The address to pay." },
    { name: "amount", holds: "number", about: "All that it earned so far." },
    {
      name: "beneficiary",
      holds: "address",
      about: "Address that gets the money in place of the account, with tree=packed.",
      isOptional: true,
    },
  ],
  options: [
    { name: "decimals", about: "Decimals of the token, if amounts are written in whole tokens.", otherwise: "0" },
    { name: "twice", about: "What happens to an account with several lines: refuse or add.", otherwise: "refuse" },
    {
      name: "tree",
      about:
        "standard, as in OpenZeppelin's tools, or packed, which hashes account, beneficiary and amount. The beneficiary defaults to the account.",
      otherwise: "standard",
    },
    { name: "for", about: "An address: the result is its amount and proof in place of the root.", otherwise: "nobody" },
  ],
  example: {
    file: "rewards.csv",
    text: "account,amount\n0x1111111111111111111111111111111111111111,12.5\n0x2222222222222222222222222222222222222222,30\n",
    options: { decimals: "18" },
  },
};

export const rewardRootWithPrevious: ReadyDescription = {
  ...rewardRoot,
  version: "1.1",
  options: [
    ...rewardRoot.options,
    {
      name: "previous",
      holds: "file",
      about: "The file with the list before this one, to check that no amount fell or vanished.",
      otherwise: "nothing is compared",
    },
    {
      name: "lower",
      about: "What happens if an amount is lower than in the previous list: refuse or allow.",
      otherwise: "refuse",
    },
    decimalOption,
  ],
};

export const rewardRootWithTrees: ReadyDescription = {
  ...rewardRootWithPrevious,
  version: "1.3",
  about:
    "Turns a list of accounts and amounts into a Merkle root, and a proof for each account. A contract that knows the root pays everybody on the list what it says, and nobody else. Choose the tree that your contract checks. If it takes off earlier claims, list all that each account ever earned.",
  columns: rewardRoot.columns.map((column) =>
    column.name === "amount" ? { ...column, about: "What it can claim in all." } : column,
  ),
  options: overrideOptions(rewardRootWithPrevious.options, {
    tree: {
      about:
        "standard (OpenZeppelin), merkletreejs (leaves in the list's order), merkletreejs-sorted, uniswap, or packed (with a beneficiary).",
    },
    for: { about: "An address, for its amount and proof. Or all, for a file with everybody's." },
  }),
  example: { ...rewardRoot.example, options: { decimals: "18", tree: "merkletreejs" } },
};
