import { jobOrdersAbi } from "@quorate/abi";
import { FatalError, RetryableError } from "@quorate/core";
import { checkOptions } from "@quorate/core/internal";
import { type Address, encodeEventTopics, type Hex, sha256, zeroAddress } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { type FoundLog, findLogs } from "../chain/reading/find-log.ts";
import { read } from "../chain/reading/read.ts";
import { findLogFromTime } from "./find-log-from-time.ts";
import {
  decodeOrderLog,
  getOrderId,
  ORDER_STATUSES,
  type OrderEvent,
  type OrderStatus,
  type PlacedOrder,
} from "./order.ts";

/** Identifies an order. */
export type OrderParameters = {
  /** Address of the `JobOrders` contract. */
  readonly jobOrders: Address;
  readonly orderId: Hex;
  /** Stops a search for events. */
  readonly signal?: AbortSignal | undefined;
};

/** What the contract stores about an order. Times are in Unix seconds. */
export type OrderState = {
  readonly status: OrderStatus;
  /** The deadline is `terms.timeout` later. */
  readonly orderedAt: number;
  /** When its latest job was settled, if one was. */
  readonly settledAt: number | undefined;
  /** Who opened its latest job, if anyone did. */
  readonly keeper: Address | undefined;
  /** What that keeper has locked, in base units. */
  readonly stake: bigint;
};

/**
 * Reads an order's state. Its status is `none` if it was never placed.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `CONTRACT_ANSWER_UNKNOWN`.
 */
export async function getOrderState(client: MarketClient, parameters: OrderParameters): Promise<OrderState> {
  checkOptions("getOrderState", parameters, { jobOrders: true, orderId: true, signal: true });
  const { jobOrders, orderId } = parameters;
  const { orderedAt, settledAfter, keeper, stake, ...stored } = await read(
    client.public.readContract({ address: jobOrders, abi: jobOrdersAbi, functionName: "stateOf", args: [orderId] }),
  );
  const status = ORDER_STATUSES[stored.status];
  if (status === undefined) {
    throw new FatalError(
      "CONTRACT_ANSWER_UNKNOWN",
      `The contract gave order status ${stored.status}, which this version doesn't know. Update the package.`,
    );
  }
  const hadJob = keeper !== zeroAddress;
  const isSettled = hadJob && (settledAfter > 0 || status !== "running");
  const settledAt = isSettled ? orderedAt + settledAfter : undefined;
  return { status, orderedAt, settledAt, keeper: hadJob ? keeper : undefined, stake };
}

/**
 * Reads an order from its event, and verifies it against its ID.
 *
 * @throws FatalError `ORDER_UNKNOWN`, `SEARCH_INCOMPLETE`; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function getOrder(client: MarketClient, parameters: OrderParameters): Promise<PlacedOrder> {
  const { jobOrders, orderId, signal } = parameters;
  const { status, orderedAt } = await getOrderState(client, parameters);
  if (status === "none") throw unknownOrder(orderId);

  const parse = (log: FoundLog): PlacedOrder | undefined => {
    const placed = toPlacedOrder(log);
    return placed?.orderId === orderId.toLowerCase() ? placed : undefined;
  };
  const topics = getPlacementTopics({ orderId });
  const order = await findLogFromTime(client, { contract: jobOrders, topics, time: orderedAt, parse, signal });
  if (order !== undefined) return order;

  throw new RetryableError(
    "NODE_REFUSED",
    `The RPC endpoint doesn't have the event that placed order ${orderId}. Try another endpoint.`,
  );
}

/** Parameters of {@link listOrders}. */
export type ListOrdersParameters = Omit<OrderParameters, "orderId"> & {
  /** Default: everyone's orders. */
  readonly consumer?: Address | undefined;
  /** Where the search ends, usually the block of the deployment. */
  readonly fromBlock: number;
};

/**
 * Yields orders, newest first.
 *
 * @throws FatalError `SEARCH_INCOMPLETE`; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function* listOrders(
  client: MarketClient,
  { jobOrders, consumer, fromBlock, signal }: ListOrdersParameters,
): AsyncGenerator<PlacedOrder> {
  const topics = getPlacementTopics(consumer === undefined ? {} : { consumer });
  for await (const log of findLogs({ ...client, market: jobOrders }, topics, fromBlock, { signal })) {
    const placed = toPlacedOrder(log);
    if (placed !== undefined) yield placed;
  }
}

function getPlacementTopics(args: { readonly orderId?: Hex; readonly consumer?: Address }): readonly (Hex | null)[] {
  return encodeEventTopics({ abi: jobOrdersAbi, eventName: "OrderPlaced", args }) as (Hex | null)[];
}

/** Decodes an `OrderPlaced` log. Undefined for any other log, and if its order or input doesn't match its ID. */
export function toPlacedOrder(log: Pick<FoundLog, "topics" | "data" | "blockNumber">): PlacedOrder | undefined {
  const event = decodeOrderLog(log);
  if (event?.eventName !== "OrderPlaced") return undefined;
  const { orderId, order, input } = event.args;
  const isGenuine = getOrderId(order) === orderId && sha256(input) === order.inputHash;
  return isGenuine ? { orderId, order, input, blockNumber: log.blockNumber } : undefined;
}

/** An order's event, with its place on the chain. */
export type OrderLog = OrderEvent & { readonly blockNumber: number; readonly transactionHash: Hex };

/**
 * Reads all events of an order, oldest first.
 *
 * @throws FatalError `SEARCH_INCOMPLETE`; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function getOrderLogs(
  client: MarketClient,
  { jobOrders, orderId, blockNumber, signal }: OrderParameters & Pick<PlacedOrder, "blockNumber">,
): Promise<readonly OrderLog[]> {
  const found: OrderLog[] = [];
  for await (const log of findLogs({ ...client, market: jobOrders }, [null, orderId], blockNumber, { signal })) {
    const event = decodeOrderLog(log);
    if (event !== undefined)
      found.push({ ...event, blockNumber: log.blockNumber, transactionHash: log.transactionHash });
  }
  return found.reverse();
}

/** Parameters of {@link getOrderBalance}. */
export type GetOrderBalanceParameters = Pick<OrderParameters, "jobOrders"> & {
  readonly token: Address;
  /** A consumer or keeper. */
  readonly account: Address;
};

/**
 * Reads what an account can spend on orders, stake or withdraw, in base units.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export function getOrderBalance(
  client: MarketClient,
  { jobOrders: address, token, account }: GetOrderBalanceParameters,
): Promise<bigint> {
  return read(
    client.public.readContract({ address, abi: jobOrdersAbi, functionName: "balanceOf", args: [token, account] }),
  );
}

/** The error for an order that the contract doesn't have. */
export function unknownOrder(orderId: Hex): FatalError {
  return new FatalError("ORDER_UNKNOWN", `There is no order ${orderId} on this network. Check the ID and the network.`);
}
