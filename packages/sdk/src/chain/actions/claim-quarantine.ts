import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link claimQuarantine}. */
export type ClaimQuarantineParameters = WriteOptions & {
  /** The bond's owner. */
  readonly provider: Address;
  readonly token: Address;
  /** The probation's sequence number. */
  readonly number: number;
};

const encodeClaim = createEncoder(jobMarketAbi, "claimQuarantine");

/** Encodes the call that {@link claimQuarantine} sends, without sending it. */
export const encodeClaimQuarantine: Encode<ClaimQuarantineParameters> = ({ number, ...claim }) =>
  encodeClaim({ ...claim, probation: number });

/** Returns quarantined bonds to their provider after its probation has ended. Anyone can call it. */
export const claimQuarantine: Write<ClaimQuarantineParameters> = writeAction(encodeClaimQuarantine);
