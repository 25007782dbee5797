import type { Address } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { type Encode, type Write, writeAction } from "../sending/write-action.ts";
import { encodeAuthorizeAgent } from "./authorize-agent.ts";

/** Parameters of {@link revokeAgent}. */
export type RevokeAgentParameters = WriteOptions & {
  /** The hot key to revoke. */
  readonly agent: Address;
  /** The token that it was authorized for. */
  readonly token: Address;
};

/** Encodes the call that {@link revokeAgent} sends, without sending it. */
export const encodeRevokeAgent: Encode<RevokeAgentParameters> = ({ market, agent, token }) =>
  encodeAuthorizeAgent({ market, agent, token, maxBondPerSeat: 0n, minCommitWindow: 0, validUntil: 0 });

/**
 * Revokes an agent's authorization, which invalidates the offers and commitments that it signed. Open jobs stay open,
 * and the provider can serve them with its own key.
 */
export const revokeAgent: Write<RevokeAgentParameters> = writeAction(encodeRevokeAgent);
