import { type Fees, planFees } from "@quorate/chain/internal";
import {
  type Hex,
  keccak256,
  type LocalAccount,
  parseTransaction,
  type Transaction,
  type TransactionSerializableEIP1559,
} from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { sendThroughWallet } from "../wallets/send-through-wallet.ts";
import { broadcast } from "./broadcast.ts";
import { getFeeLimit, getMinTip, getReasonableTip } from "./fee-limit.ts";
import type { NonceLock, PendingTransaction } from "./nonce-lock.ts";
import type { WriteOptions } from "./types.ts";

const larger = (a: bigint, b: bigint): bigint => (a > b ? a : b);
const smaller = (a: bigint, b: bigint): bigint => (a < b ? a : b);

/**
 * Signs an underpriced transaction again with the same nonce and current fees. At most one version is ever mined.
 *
 * @param hooks `onSigned` is called before the new version is sent.
 * @returns `sent`, `enough` if its fees are still sufficient, or `too expensive` if current fees exceed the client's
 *   limit.
 * @throws If the RPC endpoint doesn't respond.
 */
export async function bumpFee(
  client: MarketClient,
  account: LocalAccount,
  lock: NonceLock,
  outgoing: PendingTransaction,
  hooks: Pick<WriteOptions, "onSigned">,
): Promise<"sent" | "enough" | "too expensive"> {
  const { nonce, versions } = outgoing;
  const before = parseTransaction(versions.at(-1) as Hex) as TransactionSerializableEIP1559;
  const fees = await getReplacementFees(client, before, getFeeLimit(client));
  if (typeof fees === "string") return fees;

  const raw = await account.signTransaction({
    type: "eip1559",
    chainId: client.chainId,
    nonce,
    to: before.to,
    data: before.data,
    value: before.value,
    gas: before.gas,
    maxFeePerGas: fees.maxFee,
    maxPriorityFeePerGas: fees.priorityFee,
  });
  const hash = keccak256(raw);

  await hooks.onSigned?.({ hash, raw, nonce, from: account.address });
  await lock.keep({ ...outgoing, versions: [...versions, raw], signedAt: Date.now() });

  // Even if this is rejected, an earlier version is pending, so only the receipt matters.
  await broadcast(client, raw, hash).catch(() => {});
  return "sent";
}

/** The fees for a replacement. `enough` if the transaction already pays the going rate. */
async function getReplacementFees(
  client: MarketClient,
  before: { readonly maxFeePerGas?: bigint | undefined; readonly maxPriorityFeePerGas?: bigint | undefined },
  cap: bigint,
): Promise<Fees | "enough" | "too expensive"> {
  const { baseFeePerGas: baseFee } = await client.public.getBlock();
  // Without a base fee, it can't have become underpriced.
  if (before.maxFeePerGas === undefined || baseFee === null) return "enough";

  const previous = { maxFee: before.maxFeePerGas, priorityFee: before.maxPriorityFeePerGas ?? 0n };
  const suggested = await client.public.estimateMaxPriorityFeePerGas();
  const maxPriorityFee = larger(baseFee, getReasonableTip(client));
  const goingRate = baseFee + smaller(suggested, maxPriorityFee);
  const paysEnough = previous.maxFee >= goingRate && baseFee + previous.priorityFee >= goingRate;
  if (paysEnough) return "enough";

  return (
    planFees({ baseFee, suggested, previous, cap, maxPriorityFee, leastPriorityFee: getMinTip(client) }) ??
    "too expensive"
  );
}

/**
 * Asks a wallet to resend a transaction with the same nonce and current fees. The wallet shows the fee and may change
 * it.
 *
 * @returns The new version's hash. Undefined if the old one pays enough, or no RPC endpoint has it.
 * @throws `WALLET_REFUSED`, `WRONG_CHAIN`, `TRANSACTION_REJECTED`; `TRANSACTION_UNKNOWN` if the wallet didn't respond.
 */
export async function bumpFeeInWallet(client: MarketClient, hash: Hex): Promise<Hex | undefined> {
  const before: Transaction | undefined = await client.public.getTransaction({ hash }).catch(() => undefined);
  if (before === undefined || before.blockHash !== null || client.wallet?.account === undefined) return undefined;

  const { to, input: data, value, nonce, gas } = before;
  const fees = await getReplacementFees(client, before, 2n ** 128n);
  if (typeof fees === "string") return undefined;

  const raised = { maxFeePerGas: fees.maxFee, maxPriorityFeePerGas: fees.priorityFee };
  return await sendThroughWallet(client, { to, data, value, nonce, gas, ...raised });
}
