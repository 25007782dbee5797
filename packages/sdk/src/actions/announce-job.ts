import { jobMarketAbi } from "@quorate/abi";
import type { Request } from "@quorate/core";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link announceJob}. */
export type AnnounceJobParameters = WriteOptions & {
  /** What is asked for; its requester must be the client's account. */
  readonly request: Request;
};

/** What {@link announceJob} returns. */
export type AnnounceJobReturnType = WriteResult;

/** What {@link announceJob} throws. */
export type AnnounceJobErrorType = WriteError;

/** The call that {@link announceJob} sends, for another sender. */
export const encodeAnnounceJob: Encode<AnnounceJobParameters> = encoderOf(jobMarketAbi, "announce");

/** Publishes a request as an event. Providers read its requirements from a relay, by their hash. Costs gas, changes nothing, binds nobody. */
export const announceJob: Write<AnnounceJobParameters> = writeAction(encodeAnnounceJob);
