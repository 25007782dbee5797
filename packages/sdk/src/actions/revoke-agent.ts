import type { Address } from "viem";
import { type Encode, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import { encodeAuthorizeAgent } from "./authorize-agent.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link revokeAgent}. */
export type RevokeAgentParameters = WriteOptions & {
  /** Hot key that may no longer sign. */
  readonly agent: Address;
  /** Token that it was authorized for. */
  readonly token: Address;
};

/** What {@link revokeAgent} returns. */
export type RevokeAgentReturnType = WriteResult;

/** What {@link revokeAgent} throws. */
export type RevokeAgentErrorType = WriteError;

/** The call that {@link revokeAgent} sends, for another sender. */
export const encodeRevokeAgent: Encode<RevokeAgentParameters> = ({ market, agent, token }) =>
  encodeAuthorizeAgent({ market, agent, token, maxBondPerSeat: 0n, minCommitWindow: 0, validUntil: 0 });

/**
 * Ends an agent's authorization. Offers and commitments that it signed count no longer; places that are open already stay
 * open, and their provider itself can serve them.
 */
export const revokeAgent: Write<RevokeAgentParameters> = writeAction(encodeRevokeAgent);
