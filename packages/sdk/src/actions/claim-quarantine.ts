import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link claimQuarantine}. */
export type ClaimQuarantineParameters = WriteOptions & {
  /** Whose bond it is. */
  readonly provider: Address;
  /** ERC-20 token. */
  readonly token: Address;
  /** Number of the probation. */
  readonly number: number;
};

/** What {@link claimQuarantine} returns. */
export type ClaimQuarantineReturnType = WriteResult;

/** What {@link claimQuarantine} throws. */
export type ClaimQuarantineErrorType = WriteError;

const encodeClaim = encoderOf(jobMarketAbi, "claimQuarantine");

/** The call that {@link claimQuarantine} sends, for another sender. */
export const encodeClaimQuarantine: Encode<ClaimQuarantineParameters> = ({ number, ...claim }) =>
  encodeClaim({ ...claim, probation: number });

/** Moves quarantined bonds back to their provider once its probation has ended. Anyone may. */
export const claimQuarantine: Write<ClaimQuarantineParameters> = writeAction(encodeClaimQuarantine);
