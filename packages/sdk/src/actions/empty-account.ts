import type { Address } from "viem";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import { accountOf, sendCall } from "../internal/send-call.ts";
import { getAccount } from "./get-account.ts";
import type { WriteErrorCode, WriteOptions } from "./types.ts";
import { withdraw } from "./withdraw.ts";

/** Parameters of {@link emptyAccount}. */
export type EmptyAccountParameters = Pick<WriteOptions, "signal" | "timeoutMs"> & {
  /** ERC-20 token. */
  readonly token: Address;
  /** Who receives everything. */
  readonly to: Address;
};

/** What {@link emptyAccount} throws. */
export type EmptyAccountErrorType = { readonly code: WriteErrorCode };

/** More than sending ether takes, with what `sendCall` adds. */
const TRANSFER_GAS = 120_000n;

/**
 * Gives back what an account of {@link fundAccount} has free in the market, then the gas money that is left. May be repeated.
 *
 * @param client Market client that signs with this account.
 * @param parameters Who receives it.
 * @returns Base units that left the market.
 * @throws An {@link EmptyAccountErrorType}.
 */
export async function emptyAccount(
  client: MarketClient,
  { token, to, ...options }: EmptyAccountParameters,
): Promise<bigint> {
  const { address } = accountOf(client);
  const { free } = await getAccount(client, { token, account: address });
  if (free > 0n) await withdraw(client, { token, to, amount: free, ...options });
  const [wei, { maxFeePerGas }] = await read(
    Promise.all([client.public.getBalance({ address }), client.public.estimateFeesPerGas()]),
  );
  const value = wei - TRANSFER_GAS * maxFeePerGas;
  if (value > 0n) await sendCall(client, { to, data: "0x", value }, options);
  return free;
}
