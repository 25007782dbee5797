import { areFeesSufficient, type Fees, planFees } from "@quorate/chain/internal";
import { formatGwei, type Hex, hexToBigInt, keccak256 } from "viem";
import type { OutboxContext } from "./context.ts";
import type { Pass } from "./read-chain.ts";
import { estimateTransferGas } from "./simulate.ts";
import type { StoredItem, StoredTransaction } from "./store.ts";

/** How many versions are signed even if current fees haven't risen, since a mempool may have dropped one. */
const MAX_RESIGNS = 4;

/**
 * Signs a transaction and persists it before anything can broadcast it. Returns the item, or `undefined` if nothing can
 * be signed now.
 *
 * @param kind The call itself, or an empty transfer that consumes its nonce.
 */
export async function sign(
  context: OutboxContext,
  item: StoredItem,
  pass: Pass,
  kind: "call" | "cancel",
): Promise<StoredItem | undefined> {
  const { address, clock, logger, options, store } = context;
  const nonce = item.nonce as number;
  const earlier = store.transactions(item.id, nonce);
  const fees = await computeFees(context, item, earlier, pass, kind);
  if (fees === undefined) return undefined;

  const estimatedGas = item.gasLimit ?? item.gas;
  const isEmptyTransfer = kind === "cancel" || (item.data === "0x" && item.to === address);
  const gas = isEmptyTransfer || estimatedGas === undefined ? await estimateTransferGas(context, pass) : estimatedGas;
  const call =
    kind === "call"
      ? { to: item.to, data: item.data, value: item.value ?? 0n }
      : { to: address, data: "0x" as const, value: 0n };
  const raw = await options.account.signTransaction({
    type: "eip1559",
    chainId: options.chainId,
    nonce,
    maxFeePerGas: fees.maxFee,
    maxPriorityFeePerGas: fees.priorityFee,
    gas,
    ...call,
  });

  const hash = keccak256(raw);
  const stored = store.addTransaction({ hash, itemId: item.id, nonce, kind, raw, ...fees, signedAt: clock.now() });
  logger.info("outbox.signed", { key: item.key, nonce, kind, maxFee: fees.maxFee, replacement: earlier.length });
  context.step("raw-stored", stored);
  return stored;
}

/** Current fees, high enough to replace earlier signatures. Returns `undefined` if the policy forbids them. */
async function computeFees(
  context: OutboxContext,
  item: StoredItem,
  earlier: readonly StoredTransaction[],
  pass: Pass,
  kind: "call" | "cancel",
): Promise<Fees | undefined> {
  const { maxFeeCap, maxPriorityFee } = context.policy;
  const { baseFee } = pass.head;
  if (baseFee === undefined) {
    context.waitFor(item, {
      code: "NO_BASE_FEE",
      message: "The chain has no base fee (EIP-1559), so this outbox can't price transactions there.",
    });
    return undefined;
  }

  // Each signature offered more than the one before.
  const previous = earlier.at(-1);
  pass.priorityFee ??= suggestPriorityFee(context, pass);
  const input = {
    baseFee,
    suggested: await pass.priorityFee,
    cap: getFeeCap(maxFeeCap, kind, previous),
    maxPriorityFee,
    leastPriorityFee: context.minTip,
    previous,
  };

  const isTaken = previous?.kind === kind && !context.underpriced.has(item.id);
  if (isTaken && earlier.length >= MAX_RESIGNS && areFeesSufficient(previous, input)) return undefined;

  const fees = planFees(input);
  if (fees === undefined)
    context.waitFor(item, {
      code: "FEE_CAP_REACHED",
      message:
        `Gas costs ${formatGwei(baseFee)} gwei before the tip, and your limit of ${formatGwei(maxFeeCap)} gwei ` +
        "leaves no room to offer more. Wait until it's cheaper, or raise gas.maxFeePerGasWei and restart.",
    });
  return fees;
}

/**
 * A replacement must pay more, so calls leave headroom below the cap. If a stored call left none, the
 * cancellation may exceed the cap by that much, or the nonce would be blocked forever.
 */
function getFeeCap(maxFeeCap: bigint, kind: "call" | "cancel", previous: Fees | undefined): bigint {
  const callCap = (maxFeeCap * 4n) / 5n;
  if (kind === "call") return callCap;

  const lacksHeadroom = previous !== undefined && previous.maxFee > callCap;
  return lacksHeadroom ? maxFeeCap + maxFeeCap / 4n : maxFeeCap;
}

async function suggestPriorityFee({ policy }: OutboxContext, pass: Pass): Promise<bigint> {
  for (const { endpoint } of pass.views) {
    try {
      return hexToBigInt(await endpoint.request<Hex>("eth_maxPriorityFeePerGas", [], pass.signal));
    } catch {
      pass.signal.throwIfAborted();
    }
  }
  return policy.maxPriorityFee;
}
