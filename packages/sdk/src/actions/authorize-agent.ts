import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import { encodeMulticall } from "../internal/encode-multicall.ts";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import { encodeSetAgentReserve } from "./set-agent-reserve.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link authorizeAgent}. */
export type AuthorizeAgentParameters = WriteOptions & {
  /** Hot key that may sign offers and commitments for the client's account. It can never withdraw. */
  readonly agent: Address;
  /** Token of the jobs. */
  readonly token: Address;
  /** Highest bond per place that the agent may offer, base units. */
  readonly maxBondPerSeat: bigint;
  /** Shortest commit window that the agent may accept, seconds. */
  readonly minCommitWindow: number;
  /** Unix s at which the authorization ends. */
  readonly validUntil: number;
  /** Sets what the agent's signatures leave of the available balance in the same transaction, see `setAgentReserve`; else it stays. */
  readonly reserve?: bigint;
};

/** What {@link authorizeAgent} returns. */
export type AuthorizeAgentReturnType = WriteResult;

/** What {@link authorizeAgent} throws. */
export type AuthorizeAgentErrorType = WriteError;

const encodeAuthorize = encoderOf(jobMarketAbi, "authorize");

/** The call that {@link authorizeAgent} sends, for another sender. */
export const encodeAuthorizeAgent: Encode<AuthorizeAgentParameters> = ({ reserve, ...limits }) => {
  const authorize = encodeAuthorize(limits);
  if (reserve === undefined) return authorize;
  // The reserve first: so the agent never has more than it leaves.
  return encodeMulticall(limits.market, [encodeSetAgentReserve({ ...limits, reserve }), authorize]);
};

/** Lets an agent sign offers and commitments for the client's account, within limits. */
export const authorizeAgent: Write<AuthorizeAgentParameters> = writeAction(encodeAuthorizeAgent);
