import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link setAgentReserve}. */
export type SetAgentReserveParameters = WriteOptions & {
  /** Hot key of the client's account. */
  readonly agent: Address;
  readonly token: Address;
  /** What the agent's signatures always leave of the available balance, base units; below 2^88. Zero for nothing. */
  readonly reserve: bigint;
};

/** What {@link setAgentReserve} returns. */
export type SetAgentReserveReturnType = WriteResult;

/** What {@link setAgentReserve} throws. */
export type SetAgentReserveErrorType = WriteError;

/** The call that {@link setAgentReserve} sends, for another sender. */
export const encodeSetAgentReserve: Encode<SetAgentReserveParameters> = encoderOf(jobMarketAbi, "setReserve");

/**
 * Keeps a part of the available balance out of reach of an agent's signatures: what a thief of its key can cost is what lies above,
 * with the bonds that are locked already. Works at both markets, for the balance there.
 */
export const setAgentReserve: Write<SetAgentReserveParameters> = writeAction(encodeSetAgentReserve);
