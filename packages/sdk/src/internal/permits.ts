import { FatalError } from "@quorate/core";
import { type Address, encodeFunctionData, type Hex, parseAbi } from "viem";
import type { MarketClient } from "../client.ts";
import { accountOf } from "./send-call.ts";

const abi = parseAbi([
  "function nonces(address owner) view returns (uint256)",
  "function permit(address owner, address spender, uint256 value, uint256 deadline, uint8 v, bytes32 r, bytes32 s)",
]);

/**
 * A token that takes no permit of an account.
 *
 * @param token The token.
 * @param owner The account.
 * @param cause What was thrown below.
 */
export function permitUnsupported(token: Address, owner: Address, cause?: unknown): FatalError {
  return new FatalError(
    "PERMIT_UNSUPPORTED",
    `Token ${token} doesn't accept a permit from ${owner}. Pay in with \`depositTokens\`, which approves the market first.`,
    { cause },
  );
}

/**
 * Number of an account's next permit.
 *
 * @param client Market client.
 * @param token The token.
 * @param owner The account.
 */
export function readPermitNonce(client: MarketClient, token: Address, owner: Address): Promise<bigint> {
  return client.public.readContract({ address: token, abi, functionName: "nonces", args: [owner] });
}

/**
 * Whether a token would take a permit. The market never says: it goes on to the transfer.
 *
 * @param client Market client with the wallet that signed.
 * @param wanted Token and amount.
 * @param permit The signature.
 */
export function takesPermit(
  client: MarketClient,
  { token, value }: { readonly token: Address; readonly value: bigint },
  { deadline, v, r, s }: { readonly deadline: bigint; readonly v: number; readonly r: Hex; readonly s: Hex },
): Promise<boolean> {
  const args = [accountOf(client).address, client.market, value, deadline, v, r, s] as const;
  return client.public.call({ to: token, data: encodeFunctionData({ abi, functionName: "permit", args }) }).then(
    () => true,
    () => false,
  );
}
