import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link promoteSpares}. */
export type PromoteSparesParameters = WriteOptions & {
  /** Job. */
  readonly jobId: Hex;
  /** As `open` fixed them. */
  readonly terms: Terms;
};

/** What {@link promoteSpares} returns. */
export type PromoteSparesReturnType = WriteResult;

/** What {@link promoteSpares} throws. */
export type PromoteSparesErrorType = WriteError;

/** The call that {@link promoteSpares} sends, for another sender. */
export const encodePromoteSpares: Encode<PromoteSparesParameters> = encoderOf(jobMarketAbi, "promote");

/** Gives every vacant seat, lowest first, the lowest spare left. Anyone may. */
export const promoteSpares: Write<PromoteSparesParameters> = writeAction(encodePromoteSpares);
