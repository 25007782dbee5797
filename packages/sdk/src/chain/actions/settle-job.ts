import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { checkedAction, createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link settleJob}. */
export type SettleJobParameters = WriteOptions & {
  readonly jobId: Hex;
  /** The terms that the job was opened with. */
  readonly terms: Terms;
};

/** Encodes the call that {@link settleJob} sends, without sending it. */
export const encodeSettleJob: Encode<SettleJobParameters> = createEncoder(jobMarketAbi, "settle");

/** Settles a job after its reveal window has ended. Anyone can call it, and the sender earns the settlement fee. */
export const settleJob: Write<SettleJobParameters> = checkedAction(
  "settleJob",
  { jobId: true, terms: true },
  writeAction(encodeSettleJob),
);
