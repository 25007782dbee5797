import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link declineSeat}. */
export type DeclineSeatParameters = WriteOptions & {
  /** Job. */
  readonly jobId: Hex;
  /** As `open` fixed them. */
  readonly terms: Terms;
  /** Index of the provider's place. */
  readonly place: number;
};

/** What {@link declineSeat} returns. */
export type DeclineSeatReturnType = WriteResult;

/** What {@link declineSeat} throws. */
export type DeclineSeatErrorType = WriteError;

/** The call that {@link declineSeat} sends, for another sender. */
export const encodeDeclineSeat: Encode<DeclineSeatParameters> = encoderOf(jobMarketAbi, "decline");

/** Declines a place in the first quarter of its window; the bond returns at once. */
export const declineSeat: Write<DeclineSeatParameters> = writeAction(encodeDeclineSeat);
