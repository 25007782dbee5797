import { isQuorateError } from "@quorate/core";
import type { Address } from "viem";
import { type Permit, signPermit } from "../actions/sign-permit.ts";
import type { EncodedCall, WriteResult } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { drain, inCountingTurn } from "./counting-turn.ts";
import { permitUnsupported, readPermitNonce, takesPermit } from "./permits.ts";
import { read } from "./read.ts";
import { accountOf, launchCall, type SendOptions, sendCall } from "./send-call.ts";

/** How tokens refuse a transfer when they don't name the allowance. */
const UNEXPLAINED: readonly string[] = ["CONTRACT_ERROR_UNKNOWN", "TOKEN_TRANSFER_FAILED", "CALL_FAILED"];

/** What a permit is for. */
export type Permitted = {
  readonly token: Address;
  /** Base units. */
  readonly value: bigint;
  /** Signed before; else one is signed in the account's turn. */
  readonly permit?: Permit | undefined;
};

/**
 * Sends a call that pays in by a permit. Permits are numbered: each is signed when the one before it is used up.
 *
 * @param client Market client with a wallet.
 * @param permitted Token, amount, permit.
 * @param callOf The call with its permit.
 * @param options As of `sendCall`.
 * @throws What `sendCall` throws; FatalError `PERMIT_UNSUPPORTED`; RetryableError `ACCOUNT_BUSY`.
 */
export async function sendWithPermit(
  client: MarketClient,
  { permit, ...wanted }: Permitted,
  callOf: (permit: Permit) => EncodedCall,
  options: SendOptions,
): Promise<WriteResult> {
  if (permit !== undefined) return sendCall(client, callOf(permit), options);
  return inCountingTurn(client, options, async (turn) => {
    await drain(client, turn, options);
    const launched = await withPermit(client, wanted, (own) => launchCall(client, callOf(own), { ...options, turn }));
    const result = await launched.mined(turn);
    return { mined: async () => result };
  });
}

/**
 * Signs a permit and hands it to whatever sends it.
 *
 * @param client Market client with a wallet.
 * @param wanted Token and amount.
 * @param send Sends a call with the permit.
 * @throws FatalError `PERMIT_UNSUPPORTED` also when the token refuses a permit whose number is right: it has permits of its own kind.
 */
export async function withPermit<T>(
  client: MarketClient,
  wanted: Omit<Permitted, "permit">,
  send: (permit: Permit) => Promise<T>,
): Promise<T> {
  const { token } = wanted;
  const permit = await signPermit(client, wanted);
  try {
    return await send(permit);
  } catch (error) {
    const isRefused =
      isQuorateError(error, "TOKEN_ALLOWANCE_TOO_LOW") ||
      (UNEXPLAINED.some((code) => isQuorateError(error, code)) && !(await takesPermit(client, wanted, permit)));
    if (!isRefused) throw error;
    const { address } = accountOf(client);
    if ((await read(readPermitNonce(client, token, address))) !== permit.nonce) throw error;
    throw permitUnsupported(token, address, error);
  }
}
