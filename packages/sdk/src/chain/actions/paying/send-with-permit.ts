import { isQuorateError } from "@quorate/core";
import type { Address } from "viem";
import type { MarketClient } from "../../clients/market-client.ts";
import { read } from "../../reading/read.ts";
import { drain, withBalanceLock } from "../../sending/balance-lock.ts";
import { acceptsPermit, permitUnsupported, readPermitNonce } from "../../sending/permits.ts";
import { alreadyMined, launchCall, requireAccount, type SendOptions, sendCall } from "../../sending/send-call.ts";
import type { EncodedCall, WriteResult } from "../../sending/types.ts";
import { type Permit, signPermit } from "../sign-permit.ts";

/** Errors of tokens that reject a transfer without mentioning the allowance. */
const GENERIC_TOKEN_ERRORS: readonly string[] = ["CONTRACT_ERROR_UNKNOWN", "TOKEN_TRANSFER_FAILED", "CALL_FAILED"];

/** The deposit that a permit covers. */
export type PermitDeposit = {
  readonly token: Address;
  /** In base units. */
  readonly value: bigint;
  /** An existing permit. Default: signs one under the nonce lock. */
  readonly permit?: Permit | undefined;
};

/**
 * Sends a call that deposits by permit. Permits have nonces, so each is signed only after the previous one is used.
 *
 * @throws The errors of `sendCall`; FatalError `PERMIT_UNSUPPORTED`; RetryableError `ACCOUNT_BUSY`.
 */
export async function sendWithPermit(
  client: MarketClient,
  { permit, ...wanted }: PermitDeposit,
  buildCall: (permit: Permit) => EncodedCall,
  options: SendOptions,
): Promise<WriteResult> {
  if (permit !== undefined) return sendCall(client, buildCall(permit), options);

  return withBalanceLock(client, options, async (lock) => {
    await drain(client, lock, options);
    const transaction = await withPermit(client, wanted, (signed) =>
      launchCall(client, buildCall(signed), { ...options, lock }),
    );
    return alreadyMined(await transaction.mined(lock));
  });
}

/**
 * Signs a permit and passes it to `send`.
 *
 * @throws FatalError `PERMIT_UNSUPPORTED`, also if the token rejects a permit with the right nonce, which means that
 *   its permits are nonstandard.
 */
export async function withPermit<T>(
  client: MarketClient,
  wanted: Omit<PermitDeposit, "permit">,
  send: (permit: Permit) => Promise<T>,
): Promise<T> {
  const { token } = wanted;
  const permit = await signPermit(client, wanted);

  try {
    return await send(permit);
  } catch (error) {
    const isRefused =
      isQuorateError(error, "TOKEN_ALLOWANCE_TOO_LOW") ||
      (GENERIC_TOKEN_ERRORS.some((code) => isQuorateError(error, code)) &&
        !(await acceptsPermit(client, wanted, permit)));
    if (!isRefused) throw error;

    const { address } = requireAccount(client);
    const nonce = await read(readPermitNonce(client, token, address));
    if (nonce !== permit.nonce) throw error;
    throw permitUnsupported(token, address, error);
  }
}
