import type { Address } from "viem";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import { requireAccount, sendCall } from "../internal/send-call.ts";
import { getAccount } from "./get-account.ts";
import type { WriteErrorCode, WriteOptions } from "./types.ts";
import { withdraw } from "./withdraw.ts";

/** Parameters of {@link emptyAccount}. */
export type EmptyAccountParameters = Pick<WriteOptions, "signal" | "timeoutMs"> & {
  readonly token: Address;
  /** The recipient. */
  readonly to: Address;
};

/** Errors that {@link emptyAccount} can throw. */
export type EmptyAccountErrorType = { readonly code: WriteErrorCode };

/** An upper bound for an ether transfer, including the margin that `sendCall` adds. */
const TRANSFER_GAS = 120_000n;

/**
 * Sweeps an account that {@link fundAccount} funded: first its available balance in the market, then its remaining gas
 * money. Safe to repeat.
 *
 * @param client Must sign with that account.
 * @returns The amount withdrawn from the market, in base units.
 * @throws An {@link EmptyAccountErrorType}.
 */
export async function emptyAccount(
  client: MarketClient,
  { token, to, ...options }: EmptyAccountParameters,
): Promise<bigint> {
  const { address } = requireAccount(client);
  const { free } = await getAccount(client, { token, account: address });
  if (free > 0n) await withdraw(client, { token, to, amount: free, ...options });
  const [wei, { maxFeePerGas }] = await read(
    Promise.all([client.public.getBalance({ address }), client.public.estimateFeesPerGas()]),
  );
  const value = wei - TRANSFER_GAS * maxFeePerGas;
  if (value > 0n) await sendCall(client, { to, data: "0x", value }, options);
  return free;
}
