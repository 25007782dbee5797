import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link withdraw}. */
export type WithdrawParameters = WriteOptions & {
  /** ERC-20 token. */
  readonly token: Address;
  /** Who receives it. */
  readonly to: Address;
  /** Base units. */
  readonly amount: bigint;
};

/** What {@link withdraw} returns. */
export type WithdrawReturnType = WriteResult;

/** What {@link withdraw} throws. */
export type WithdrawErrorType = WriteError;

/** The call that {@link withdraw} sends, for another sender. */
export const encodeWithdraw: Encode<WithdrawParameters> = encoderOf(jobMarketAbi, "withdraw");

/** Takes free balance out of the market. */
export const withdraw: Write<WithdrawParameters> = writeAction(encodeWithdraw, ({ token, amount }) => ({
  token,
  amount,
}));
