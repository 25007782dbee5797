import { queryMarketAbi } from "@quorate/abi";
import type { Address, Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { checkedAction, createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link setPublisher}. */
export type SetPublisherParameters = WriteOptions & {
  readonly dataset: Hex;
  /** A hot key that may publish and revoke roots, or the zero address for none. */
  readonly publisher: Address;
};

/** Encodes the call that {@link setPublisher} sends, without sending it. */
export const encodeSetPublisher: Encode<SetPublisherParameters> = createEncoder(queryMarketAbi, "setPublisher");

/** Changes the key that may publish and revoke a dataset's roots. The sender must be the dataset's provider. */
export const setPublisher: Write<SetPublisherParameters> = checkedAction(
  "setPublisher",
  { dataset: true, publisher: true },
  writeAction(encodeSetPublisher),
);
