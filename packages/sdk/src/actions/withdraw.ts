import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { WriteOptions, WriteResult } from "../internal/sending/types.ts";
import {
  createEncoder,
  type Encode,
  type Write,
  type WriteError,
  writeAction,
} from "../internal/sending/write-action.ts";

/** Parameters of {@link withdraw}. */
export type WithdrawParameters = WriteOptions & {
  readonly token: Address;
  /** The recipient. */
  readonly to: Address;
  /** In base units. */
  readonly amount: bigint;
};

/** Return type of {@link withdraw}. */
export type WithdrawReturnType = WriteResult;

/** Errors that {@link withdraw} can throw. */
export type WithdrawErrorType = WriteError;

/** Encodes the call that {@link withdraw} sends, without sending it. */
export const encodeWithdraw: Encode<WithdrawParameters> = createEncoder(jobMarketAbi, "withdraw");

/** Withdraws from the available balance in the market. */
export const withdraw: Write<WithdrawParameters> = writeAction(encodeWithdraw, ({ token, amount }) => ({
  token,
  amount,
}));
