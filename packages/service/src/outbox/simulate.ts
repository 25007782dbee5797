import { addGasMargin, classifyBroadcastError, getEstimateCeiling, revertData } from "@quorate/chain/internal";
import { type Hex, hexToBigInt, numberToHex } from "viem";
import type { OutboxContext } from "./context.ts";
import type { ReceiptView } from "./endpoints.ts";
import type { Pass } from "./read-chain.ts";
import { explainRevert } from "./revert.ts";
import type { StoredItem } from "./store.ts";
import type { OutboxReason } from "./types.ts";

/** Rounds in which every endpoint must reject a simulation before the call is abandoned, since one may be lagging. */
const ROUNDS = 3;

/**
 * Returns a queued call's gas limit, simulating it if it has none or if requested. Returns `undefined` if the call has
 * to wait or was abandoned.
 */
export async function findGasLimit(context: OutboxContext, item: StoredItem, pass: Pass): Promise<bigint | undefined> {
  const { gas } = item;
  if (gas !== undefined && item.simulate !== true) return gas;

  let reverted: Hex | undefined;
  for (const { endpoint, head } of pass.views) {
    const ceiling = getEstimateCeiling(head.gas);
    const call = toCall(context, item, gas ?? ceiling);
    try {
      const answer = await (gas === undefined
        ? endpoint.request<Hex>("eth_estimateGas", [call], pass.signal)
        : endpoint.request<Hex>("eth_call", [call, "latest"], pass.signal));
      context.doubts.delete(item.id);
      if (gas !== undefined) return gas;

      const estimate = hexToBigInt(answer);
      // An endpoint may ignore the ceiling.
      if (ceiling !== undefined && estimate > ceiling) return ceiling;
      return addGasMargin(estimate, estimate / 5n, head.gas);
    } catch (error) {
      pass.signal.throwIfAborted();
      if (classifyBroadcastError(error) === "insufficient-funds")
        context.waitFor(item, {
          code: "INSUFFICIENT_FUNDS",
          message: `${context.address} cannot pay for the call. Send it some of the chain's own currency.`,
        });
      else reverted = revertData(error) ?? reverted;
    }
  }

  // Without a revert, the endpoints failed or funds are missing, and the next pass tries again.
  if (reverted === undefined) return undefined;

  const rounds = (context.doubts.get(item.id) ?? 0) + 1;
  context.doubts.set(item.id, rounds);
  const reason = explainRevert("SIMULATION_REVERTED", reverted, context.options.abi);
  if (rounds < ROUNDS) context.waitFor(item, reason);
  else {
    context.doubts.delete(item.id);
    context.finish(item, "abandoned", reason);
  }
  return undefined;
}

/** The gas of an empty transfer on chains that only charge for execution. */
const TRANSFER_GAS = 21_000n;

/**
 * The gas limit for an empty transfer. On chains with a variable data fee, it's twice the estimate, since unused gas is
 * free.
 */
export async function estimateTransferGas({ address }: OutboxContext, { views, signal }: Pass): Promise<bigint> {
  for (const { endpoint } of views) {
    try {
      const call = { from: address, to: address, data: "0x", value: "0x0" };
      const estimate = hexToBigInt(await endpoint.request<Hex>("eth_estimateGas", [call], signal));
      return estimate <= TRANSFER_GAS ? TRANSFER_GAS : 2n * estimate;
    } catch {
      signal.throwIfAborted();
    }
  }
  return TRANSFER_GAS;
}

/** Replays a reverted call at its block to get the contract's error. */
export async function findRevertReason(
  context: OutboxContext,
  item: StoredItem,
  receipt: ReceiptView,
  pass: Pass,
): Promise<OutboxReason> {
  const call = toCall(context, item, item.gasLimit ?? item.gas);
  for (const { endpoint } of pass.views) {
    try {
      await endpoint.request("eth_call", [call, numberToHex(receipt.blockNumber)], pass.signal);
    } catch (error) {
      pass.signal.throwIfAborted();
      const data = revertData(error);
      if (data !== undefined) return explainRevert("REVERTED", data, context.options.abi);
    }
  }
  return {
    code: "REVERTED",
    message: "The transaction was mined and reverted, and the endpoints no longer say why.",
  };
}

function toCall({ address }: OutboxContext, { to, data, value = 0n }: StoredItem, gas: bigint | undefined): object {
  return {
    from: address,
    to,
    data,
    value: numberToHex(value),
    ...(gas === undefined ? {} : { gas: numberToHex(gas) }),
  };
}
