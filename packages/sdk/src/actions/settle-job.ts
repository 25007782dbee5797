import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link settleJob}. */
export type SettleJobParameters = WriteOptions & {
  /** Job. */
  readonly jobId: Hex;
  /** As `open` fixed them. */
  readonly terms: Terms;
};

/** What {@link settleJob} returns. */
export type SettleJobReturnType = WriteResult;

/** What {@link settleJob} throws. */
export type SettleJobErrorType = WriteError;

/** The call that {@link settleJob} sends, for another sender. */
export const encodeSettleJob: Encode<SettleJobParameters> = encoderOf(jobMarketAbi, "settle");

/** Settles a job whose reveal window is over and earns its carrier fee. Anyone may. */
export const settleJob: Write<SettleJobParameters> = writeAction(encodeSettleJob);
