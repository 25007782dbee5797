import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { checkedAction, createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link withdraw}. */
export type WithdrawParameters = WriteOptions & {
  readonly token: Address;
  /** The recipient. */
  readonly to: Address;
  /** In base units. */
  readonly amount: bigint;
};

/** Encodes the call that {@link withdraw} sends, without sending it. */
export const encodeWithdraw: Encode<WithdrawParameters> = createEncoder(jobMarketAbi, "withdraw");

/** Withdraws from the available balance in the market. */
export const withdraw: Write<WithdrawParameters> = checkedAction(
  "withdraw",
  { token: true, to: true, amount: true },
  writeAction(encodeWithdraw, ({ token, amount }) => ({
    token,
    amount,
  })),
);
