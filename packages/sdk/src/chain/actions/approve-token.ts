import { type Address, erc20Abi } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link approveToken}. */
export type ApproveTokenParameters = WriteOptions & {
  readonly token: Address;
  /** The allowance in base units. Approve only what the next deposit needs. */
  readonly amount: bigint;
};

const encodeApprove = createEncoder(erc20Abi, "approve");

/** Encodes the call that {@link approveToken} sends, without sending it. It goes to the token, not the market. */
export const encodeApproveToken: Encode<ApproveTokenParameters> = ({ token, market, amount }) =>
  encodeApprove({ market: token, spender: market, amount });

/** Approves the market to spend the account's tokens. `deposit` needs this if the token doesn't support permits. */
export const approveToken: Write<ApproveTokenParameters> = writeAction(encodeApproveToken);
