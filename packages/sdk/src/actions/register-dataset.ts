import { queryMarketAbi } from "@quorate/abi";
import type { Address, Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link registerDataset}. */
export type RegisterDatasetParameters = WriteOptions & {
  /** Hash of the dataset's definition; with the sender it makes the dataset's id. */
  readonly definition: Hex;
  /** Seconds that a superseded root may still be asked. */
  readonly grace: number;
  /** Hot key that may publish and revoke roots beside the provider; zero for none. */
  readonly publisher: Address;
};

/** What {@link registerDataset} returns. */
export type RegisterDatasetReturnType = WriteResult;

/** What {@link registerDataset} throws. */
export type RegisterDatasetErrorType = WriteError;

/** The call that {@link registerDataset} sends, for another sender. */
export const encodeRegisterDataset: Encode<RegisterDatasetParameters> = encoderOf(queryMarketAbi, "registerDataset");

/** Registers a dataset of the client's account, once for ever; its first root is published by `publishRoot`. */
export const registerDataset: Write<RegisterDatasetParameters> = writeAction(encodeRegisterDataset);
