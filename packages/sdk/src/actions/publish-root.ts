import { queryMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link publishRoot}. */
export type PublishRootParameters = WriteOptions & {
  /** Id of the dataset. */
  readonly dataset: Hex;
  /** Root of the tree of records, below the field modulus. */
  readonly root: bigint;
};

/** What {@link publishRoot} returns. */
export type PublishRootReturnType = WriteResult;

/** What {@link publishRoot} throws. */
export type PublishRootErrorType = WriteError;

/** The call that {@link publishRoot} sends, for another sender. */
export const encodePublishRoot: Encode<PublishRootParameters> = encoderOf(queryMarketAbi, "publishRoot");

/** Publishes a root of a dataset; the one before can be asked for the dataset's grace. Sent by its provider or publisher. */
export const publishRoot: Write<PublishRootParameters> = writeAction(encodePublishRoot);
