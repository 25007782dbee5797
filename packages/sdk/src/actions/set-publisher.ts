import { queryMarketAbi } from "@quorate/abi";
import type { Address, Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link setPublisher}. */
export type SetPublisherParameters = WriteOptions & {
  /** Id of the dataset. */
  readonly dataset: Hex;
  /** Hot key that may publish and revoke roots; zero for none. */
  readonly publisher: Address;
};

/** What {@link setPublisher} returns. */
export type SetPublisherReturnType = WriteResult;

/** What {@link setPublisher} throws. */
export type SetPublisherErrorType = WriteError;

/** The call that {@link setPublisher} sends, for another sender. */
export const encodeSetPublisher: Encode<SetPublisherParameters> = encoderOf(queryMarketAbi, "setPublisher");

/** Names another key that may publish and revoke roots of a dataset. Sent by its provider. */
export const setPublisher: Write<SetPublisherParameters> = writeAction(encodeSetPublisher);
