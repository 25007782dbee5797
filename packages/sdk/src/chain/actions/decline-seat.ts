import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link declineSeat}. */
export type DeclineSeatParameters = WriteOptions & {
  readonly jobId: Hex;
  /** The terms that the job was opened with. */
  readonly terms: Terms;
  /** The provider's index in the panel. */
  readonly place: number;
};

/** Encodes the call that {@link declineSeat} sends, without sending it. */
export const encodeDeclineSeat: Encode<DeclineSeatParameters> = createEncoder(jobMarketAbi, "decline");

/** Declines a place during the first quarter of its commit window. The bond is released immediately. */
export const declineSeat: Write<DeclineSeatParameters> = writeAction(encodeDeclineSeat);
