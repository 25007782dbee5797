import type { Address } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link sendGasMoney}. */
export type SendGasMoneyParameters = WriteOptions & {
  /** The recipient. */
  readonly account: Address;
  /** In wei. */
  readonly amount: bigint;
};

/** Encodes the transfer that {@link sendGasMoney} sends, without sending it. */
export const encodeSendGasMoney: Encode<SendGasMoneyParameters> = ({ account, amount }) => ({
  to: account,
  data: "0x",
  value: amount,
});

/** Sends the chain's native currency to an account, such as an agent that pays for its own gas. */
export const sendGasMoney: Write<SendGasMoneyParameters> = writeAction(encodeSendGasMoney);
