import { jobMarketAbi } from "@quorate/abi";
import { escrowOf, type Request, type SignedOffer, termsOf } from "@quorate/core/internal";
import type { WriteOptions } from "../sending/types.ts";
import { checkedAction, createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link openJob}. */
export type OpenJobParameters = WriteOptions & {
  /** Its digest is the job ID. Its requester must be the client's account. */
  readonly request: Request;
  /** How many of `offers` are spares. At most `request.spares`. */
  readonly spares: number;
  /** Seats first, then spares, then shadows, each with its key wrap. */
  readonly offers: readonly SignedOffer[];
};

/** Encodes the call that {@link openJob} sends, without sending it. */
export const encodeOpenJob: Encode<OpenJobParameters> = createEncoder(jobMarketAbi, "open");

/**
 * Opens a job: verifies every offer, puts the requester's payment in escrow, and locks the providers' bonds. A job ID
 * can only ever be opened once.
 *
 * @throws For `BadOffers`, `details.badOffers` lists each offer's place and fault.
 */
export const openJob: Write<OpenJobParameters> = checkedAction(
  "openJob",
  { request: true, spares: true, offers: true },
  writeAction(encodeOpenJob, ({ request, spares, offers }) => ({
    token: request.token,
    amount: escrowOf(termsOf(request, spares, offers)),
  })),
);
