import { judgeBroadcast, revertData } from "@quorate/chain";
import { type Hex, hexToBigInt, numberToHex } from "viem";
import type { OutboxContext } from "./context.ts";
import type { ReceiptView } from "./endpoints.ts";
import type { Pass } from "./look.ts";
import { explainRevert } from "./revert.ts";
import type { StoredItem } from "./store.ts";
import type { OutboxReason } from "./types.ts";

/** Rounds in which every endpoint must refuse a simulation before the call is given up: one may just be late. */
const ROUNDS = 3;

/**
 * The gas limit of a call that waits; simulates it where nobody gave a limit, or where it was asked for.
 *
 * @param context Of the outbox.
 * @param item The call.
 * @param pass What the chain says.
 * @returns `undefined` when the call waits or was given up.
 */
export async function findGasLimit(context: OutboxContext, item: StoredItem, pass: Pass): Promise<bigint | undefined> {
  const { gas } = item;
  if (gas !== undefined && item.simulate !== true) return gas;
  const call = toCall(context, item, gas);
  let reverted: Hex | undefined;
  for (const { endpoint } of pass.views) {
    try {
      const answer = await (gas === undefined
        ? endpoint.request<Hex>("eth_estimateGas", [call], pass.signal)
        : endpoint.request<Hex>("eth_call", [call, "latest"], pass.signal));
      context.doubts.delete(item.id);
      // A fifth more than estimated: state moves between estimate and block.
      return gas ?? (hexToBigInt(answer) * 6n) / 5n;
    } catch (error) {
      pass.signal.throwIfAborted();
      if (judgeBroadcast(error) === "insufficient-funds")
        context.waitFor(item, {
          code: "INSUFFICIENT_FUNDS",
          message: `${context.address} cannot pay for the call. Send it some of the chain's own currency.`,
        });
      else reverted = revertData(error) ?? reverted;
    }
  }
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

/** What a transfer of nothing costs on chains that charge for execution alone. */
const TRANSFER_GAS = 21_000n;

/**
 * Gas limit of a transfer of nothing. Some chains charge for data too, at a price that moves: there it is twice the
 * estimate, since what is not used is not paid.
 *
 * @param context Of the outbox.
 * @param pass What the chain says.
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

/**
 * Replays a reverted call on the state of its block to learn the contract's error.
 *
 * @param context Of the outbox.
 * @param item The call.
 * @param receipt Of its transaction.
 * @param pass What the chain says.
 */
export async function findRevertReason(
  context: OutboxContext,
  item: StoredItem,
  receipt: ReceiptView,
  pass: Pass,
): Promise<OutboxReason> {
  const call = toCall(context, item, item.gasLimit ?? item.gas ?? 30_000_000n);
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
