import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import { encodeMulticall } from "../sending/encode-multicall.ts";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";
import { encodeSetAgentReserve } from "./set-agent-reserve.ts";

/** Parameters of {@link authorizeAgent}. */
export type AuthorizeAgentParameters = WriteOptions & {
  /** The hot key that may sign offers and commitments for the client's account. It can never withdraw. */
  readonly agent: Address;
  /** The token that the authorization applies to. */
  readonly token: Address;
  /** The maximum bond per seat that the agent may offer, in base units. */
  readonly maxBondPerSeat: bigint;
  /** The shortest commit window that the agent may accept, in seconds. */
  readonly minCommitWindow: number;
  /** When the authorization expires, in Unix seconds. */
  readonly validUntil: number;
  /** Also sets the agent's reserve in the same transaction (see `setAgentReserve`). Default: unchanged. */
  readonly reserve?: bigint;
};

const encodeAuthorize = createEncoder(jobMarketAbi, "authorize");

/** Encodes the call that {@link authorizeAgent} sends, without sending it. */
export const encodeAuthorizeAgent: Encode<AuthorizeAgentParameters> = ({ reserve, ...limits }) => {
  const authorize = encodeAuthorize(limits);
  if (reserve === undefined) return authorize;
  // Set the reserve first, so that the agent never has access to it.
  return encodeMulticall(limits.market, [encodeSetAgentReserve({ ...limits, reserve }), authorize]);
};

/** Lets an agent sign offers and commitments for the client's account, within limits. */
export const authorizeAgent: Write<AuthorizeAgentParameters> = writeAction(encodeAuthorizeAgent);
