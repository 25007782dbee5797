import { type Address, encodeFunctionData, parseAbi } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { type Write, writeAction } from "../sending/write-action.ts";

type MintParameters = WriteOptions & { readonly token: Address; readonly account: Address; readonly amount: bigint };

/** Mints a test token, which lets anyone do so. */
export const mintTestTokens: Write<MintParameters> = writeAction<MintParameters>(({ token, account, amount }) => ({
  to: token,
  data: encodeFunctionData({ abi: parseAbi(["function mint(address, uint256)"]), args: [account, amount] }),
  value: 0n,
}));
