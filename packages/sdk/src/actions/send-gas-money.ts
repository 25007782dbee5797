import type { Address } from "viem";
import { type Encode, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link sendGasMoney}. */
export type SendGasMoneyParameters = WriteOptions & {
  /** Who gets it. */
  readonly account: Address;
  /** Wei of the chain's own coin. */
  readonly amount: bigint;
};

/** What {@link sendGasMoney} returns. */
export type SendGasMoneyReturnType = WriteResult;

/** What {@link sendGasMoney} throws. */
export type SendGasMoneyErrorType = WriteError;

/** The transfer that {@link sendGasMoney} sends, for another sender. */
export const encodeSendGasMoney: Encode<SendGasMoneyParameters> = ({ account, amount }) => ({
  to: account,
  data: "0x",
  value: amount,
});

/** Sends an account some of the chain's own coin, for example an agent that pays for its transactions. */
export const sendGasMoney: Write<SendGasMoneyParameters> = writeAction(encodeSendGasMoney);
