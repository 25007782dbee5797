import { checkOptions } from "@quorate/core/internal";
import { type Address, erc20Abi } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { checkedAction, createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link approveToken}. */
export type ApproveTokenParameters = WriteOptions & {
  readonly token: Address;
  /** The allowance in base units. Approve only what the next deposit needs. */
  readonly amount: bigint;
};

const encodeApprove = createEncoder(erc20Abi, "approve");

/** Encodes the call that {@link approveToken} sends, without sending it. It goes to the token, not the market. */
export const encodeApproveToken: Encode<ApproveTokenParameters> = (parameters) => {
  checkOptions("encodeApproveToken", parameters, { token: true, market: true, amount: true });
  const { token, market, amount } = parameters;
  return encodeApprove({ market: token, spender: market, amount });
};

/** Approves the market to spend the account's tokens. `deposit` needs this if the token doesn't support permits. */
export const approveToken: Write<ApproveTokenParameters> = checkedAction(
  "approveToken",
  { token: true, amount: true },
  writeAction(({ token, market, amount }) => encodeApproveToken({ token, market, amount })),
);
