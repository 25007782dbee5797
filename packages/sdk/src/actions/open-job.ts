import { jobMarketAbi } from "@quorate/abi";
import { escrowOf, type Request, type SignedOffer, termsOf } from "@quorate/core";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link openJob}. */
export type OpenJobParameters = WriteOptions & {
  /** Its digest is the job id; its requester must be the client's account. */
  readonly request: Request;
  /** Spares among `offers`, at most `request.spares`. */
  readonly spares: number;
  /** Seats first, then spares, then shadows; with key wraps. */
  readonly offers: readonly SignedOffer[];
};

/** What {@link openJob} returns. */
export type OpenJobReturnType = WriteResult;

/** What {@link openJob} throws. */
export type OpenJobErrorType = WriteError;

/** The call that {@link openJob} sends, for another sender. */
export const encodeOpenJob: Encode<OpenJobParameters> = encoderOf(jobMarketAbi, "open");

/**
 * Opens a job: verifies every offer, escrows the requester's money, locks the providers' bonds. A job id opens once for ever.
 *
 * @throws A {@link OpenJobErrorType}: BadOffers: `details.badOffers` names place and cause of each.
 */
export const openJob: Write<OpenJobParameters> = writeAction(encodeOpenJob, ({ request, spares, offers }) => ({
  token: request.token,
  amount: escrowOf(termsOf(request, spares, offers)),
}));
