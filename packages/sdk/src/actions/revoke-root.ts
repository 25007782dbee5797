import { queryMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link revokeRoot}. */
export type RevokeRootParameters = WriteOptions & {
  /** Id of the dataset. */
  readonly dataset: Hex;
  /** A published root. */
  readonly root: bigint;
};

/** What {@link revokeRoot} returns. */
export type RevokeRootReturnType = WriteResult;

/** What {@link revokeRoot} throws. */
export type RevokeRootErrorType = WriteError;

/** The call that {@link revokeRoot} sends, for another sender. */
export const encodeRevokeRoot: Encode<RevokeRootParameters> = encoderOf(queryMarketAbi, "revokeRoot");

/** Revokes a root: it can no longer be asked. Questions already asked stay answerable. Sent by the dataset's provider or publisher. */
export const revokeRoot: Write<RevokeRootParameters> = writeAction(encodeRevokeRoot);
