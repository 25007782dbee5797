import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link promoteSpares}. */
export type PromoteSparesParameters = WriteOptions & {
  readonly jobId: Hex;
  /** The terms that the job was opened with. */
  readonly terms: Terms;
};

/** Encodes the call that {@link promoteSpares} sends, without sending it. */
export const encodePromoteSpares: Encode<PromoteSparesParameters> = createEncoder(jobMarketAbi, "promote");

/** Fills vacant seats with the remaining spares, both in index order. Anyone can call it. */
export const promoteSpares: Write<PromoteSparesParameters> = writeAction(encodePromoteSpares);
