import { FatalError } from "@quorate/core";
import { type Address, encodeFunctionData, type Hex, parseAbi } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { requireAccount } from "./send-call.ts";

const abi = parseAbi([
  "function nonces(address owner) view returns (uint256)",
  "function permit(address owner, address spender, uint256 value, uint256 deadline, uint8 v, bytes32 r, bytes32 s)",
]);

/** The error for a token that doesn't accept an account's permit. */
export function permitUnsupported(token: Address, owner: Address, cause?: unknown): FatalError {
  return new FatalError(
    "PERMIT_UNSUPPORTED",
    `Token ${token} doesn't accept a permit from ${owner}. ` +
      "Pay in with `depositTokens`, which approves the market first.",
    { cause },
  );
}

/** Reads the nonce of an account's next permit. */
export function readPermitNonce(client: MarketClient, token: Address, owner: Address): Promise<bigint> {
  return client.public.readContract({ address: token, abi, functionName: "nonces", args: [owner] });
}

/**
 * Whether a token would accept a permit. The market doesn't report that: it ignores a failed permit and tries the
 * transfer.
 */
export function acceptsPermit(
  client: MarketClient,
  { token, value }: { readonly token: Address; readonly value: bigint },
  { deadline, v, r, s }: { readonly deadline: bigint; readonly v: number; readonly r: Hex; readonly s: Hex },
): Promise<boolean> {
  const args = [requireAccount(client).address, client.market, value, deadline, v, r, s] as const;
  return client.public.call({ to: token, data: encodeFunctionData({ abi, functionName: "permit", args }) }).then(
    () => true,
    () => false,
  );
}
