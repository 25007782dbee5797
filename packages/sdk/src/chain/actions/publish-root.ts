import { queryMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link publishRoot}. */
export type PublishRootParameters = WriteOptions & {
  readonly dataset: Hex;
  /** The Merkle root of the records. It must be below the field modulus. */
  readonly root: bigint;
};

/** Encodes the call that {@link publishRoot} sends, without sending it. */
export const encodePublishRoot: Encode<PublishRootParameters> = createEncoder(queryMarketAbi, "publishRoot");

/**
 * Publishes a dataset's new Merkle root. The previous root can still be queried during the grace period. The sender
 * must be the dataset's provider or publisher.
 */
export const publishRoot: Write<PublishRootParameters> = writeAction(encodePublishRoot);
