import { estimateGasLimit, readOpStackFee } from "@quorate/chain/internal";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";
import { requireAccount, sendCall } from "../sending/send-call.ts";
import type { WriteOptions } from "../sending/types.ts";
import { getAccount } from "./get-account.ts";
import { withdraw } from "./withdraw.ts";

/** Parameters of {@link emptyAccount}. */
export type EmptyAccountParameters = Pick<WriteOptions, "signal" | "timeoutMs"> & {
  readonly token: Address;
  /** The recipient. */
  readonly to: Address;
};

/** The most that `sendCall` adds to a gas limit at random. */
const RANDOM_GAS = 65_535n;

/** More than the size of an unsigned transfer. */
const TRANSFER_BYTES = 100n;

/**
 * Sweeps an account that {@link fundAccount} funded: first its available balance in the market, then its remaining gas
 * money. Safe to repeat.
 *
 * @param client Must sign with that account.
 * @returns The amount withdrawn from the market, in base units.
 */
export async function emptyAccount(
  client: MarketClient,
  { token, to, ...options }: EmptyAccountParameters,
): Promise<bigint> {
  const { address } = requireAccount(client);
  const { free } = await getAccount(client, { token, account: address });
  if (free > 0n) await withdraw(client, { token, to, amount: free, ...options });
  const wei = await read(client.public.getBalance({ address }));
  const value = wei === 0n ? 0n : wei - (await read(estimateTransferFee(client, address, to)));
  if (value > 0n) await sendCall(client, { to, data: "0x", value }, options);
  return free;
}

/** The wei that a node requires for a transfer besides its value, with room for rising fees. */
async function estimateTransferFee({ public: node }: MarketClient, account: Address, to: Address): Promise<bigint> {
  const [{ limit }, { maxFeePerGas }] = await Promise.all([
    // Only a transfer with a value pays for creating its recipient.
    estimateGasLimit(node, { account, to, data: "0x", value: 1n }, RANDOM_GAS),
    node.estimateFeesPerGas(),
  ]);
  const execution = (limit * maxFeePerGas * 4n) / 3n;
  const extra = await readOpStackFee(node, { bytes: TRANSFER_BYTES, gas: limit });
  return execution + 2n * (extra ?? 0n);
}
