import { type Address, erc20Abi } from "viem";
import { type Encode, encoderOf, type Write, writeAction } from "../internal/write-action.ts";
import type { WriteErrorCode, WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link approveToken}. */
export type ApproveTokenParameters = WriteOptions & {
  /** ERC-20 token. */
  readonly token: Address;
  /** Base units that the market may take; say no more than the next deposit needs. */
  readonly amount: bigint;
};

/** What {@link approveToken} returns. */
export type ApproveTokenReturnType = WriteResult;

/** What {@link approveToken} throws. */
export type ApproveTokenErrorType = { readonly code: WriteErrorCode };

const encodeApprove = encoderOf(erc20Abi, "approve");

/** The call that {@link approveToken} sends, for another sender. It goes to the token, not to the market. */
export const encodeApproveToken: Encode<ApproveTokenParameters> = ({ token, market, amount }) =>
  encodeApprove({ market: token, spender: market, amount });

/** Lets the market take tokens of the client's account: what `deposit` needs where the token has no permits. */
export const approveToken: Write<ApproveTokenParameters> = writeAction(encodeApproveToken);
