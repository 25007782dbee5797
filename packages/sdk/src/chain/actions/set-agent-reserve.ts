import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link setAgentReserve}. */
export type SetAgentReserveParameters = WriteOptions & {
  /** A hot key of the client's account. */
  readonly agent: Address;
  readonly token: Address;
  /**
   * The part of the available balance that the agent can never lock, in base units. It must be below 2^88. Zero means
   * no reserve.
   */
  readonly reserve: bigint;
};

/** Encodes the call that {@link setAgentReserve} sends, without sending it. */
export const encodeSetAgentReserve: Encode<SetAgentReserveParameters> = createEncoder(jobMarketAbi, "setReserve");

/**
 * Protects part of the available balance from an agent's signatures. A stolen agent key can then cost only the balance
 * above the reserve, plus bonds that are already locked. Each of the two markets has its own reserve.
 */
export const setAgentReserve: Write<SetAgentReserveParameters> = writeAction(encodeSetAgentReserve);
