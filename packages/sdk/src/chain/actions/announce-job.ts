import { jobMarketAbi } from "@quorate/abi";
import type { Request } from "@quorate/core";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link announceJob}. */
export type AnnounceJobParameters = WriteOptions & {
  /** The job request. Its requester must be the client's account. */
  readonly request: Request;
};

/** Encodes the call that {@link announceJob} sends, without sending it. */
const encodeAnnounceJob: Encode<AnnounceJobParameters> = createEncoder(jobMarketAbi, "announce");

/**
 * Publishes a job request as an on-chain event. Providers fetch its requirements from a relay by their hash. It costs
 * gas, but changes no state and commits nobody.
 */
export const announceJob: Write<AnnounceJobParameters> = writeAction(encodeAnnounceJob);
