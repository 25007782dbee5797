import { jobOrdersAbi } from "@quorate/abi";
import { type Address, FatalError, type Hex } from "@quorate/core/internal";
import {
  getOrder,
  getOrderBalance,
  getOrderLogs,
  getOrderStake,
  getOrderState,
  listOrders,
  type Order,
  type OrderState,
  type OrderStatus,
  type PlacedOrder,
} from "@quorate/sdk/internal/orders";
import { isHash, size } from "viem";
import { readToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress, parseInteger } from "../input/units.ts";
import { formatTable } from "../output/output.ts";
import { requireJobOrders } from "./job-orders.ts";

const MAX_PRINTED_INPUT_BYTES = 256;

/** What each status means. */
export const STATUS_TEXTS: Readonly<Record<OrderStatus, string>> = {
  none: "it was never placed",
  waiting: "it's waiting for a keeper to open its job",
  running: "providers are running its job",
  "job-ok": "its job has a result, which a keeper has to deliver",
  "job-failed": "its program failed, and a keeper has to end it",
  delivered: "its result was delivered",
  expired: "no job computed it by its deadline, and it was refunded",
  "program-failed": "its program failed on this input. The job was paid for, and the rest refunded",
  undelivered: "nobody delivered its result. The job was paid for, and the rest refunded",
};

/**
 * Reads the order that the user named.
 *
 * @throws FatalError `USAGE_ORDER_ID`, `ORDER_UNKNOWN`
 */
export async function findOrder(context: Context, orderId: string): Promise<PlacedOrder> {
  if (!isHash(orderId))
    throw new FatalError("USAGE_ORDER_ID", "An order ID is 0x and 64 hex digits. See them with quorate order list.");
  return getOrder(await context.reader(), { jobOrders: requireJobOrders(context), orderId, signal: context.signal });
}

/** Formats chain time. */
export function formatTime(seconds: number): string {
  return `${new Date(seconds * 1_000).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

/** `quorate order list`. */
export async function list(
  context: Context,
  options: { readonly consumer?: string; readonly limit: string },
): Promise<void> {
  const jobOrders = requireJobOrders(context);
  const consumer = options.consumer === undefined ? undefined : parseAddress(options.consumer, "--consumer");
  const limit = parseInteger(options.limit, "--limit", 1, 1_000);
  const client = await context.reader();
  const { fromBlock } = context.network().network;
  const orders: (OrderState & { readonly orderId: Hex; readonly consumer: Address })[] = [];
  for await (const { orderId, order } of listOrders(client, {
    jobOrders,
    consumer,
    fromBlock,
    signal: context.signal,
  })) {
    orders.push({ orderId, consumer: order.consumer, ...(await getOrderState(client, { jobOrders, orderId })) });
    if (orders.length === limit) break;
  }
  const rows = orders.map(({ orderId, orderedAt, status, consumer }) => [
    orderId,
    formatTime(orderedAt),
    status,
    consumer,
  ]);
  context.output.result(
    { orders },
    rows.length === 0 ? ["No orders."] : formatTable([["ORDER", "PLACED", "STATUS", "CONSUMER"], ...rows]),
  );
}

/** An order in the output of `order show --json`. Amounts are in base units. */
export type ShownOrder = Order &
  OrderState &
  Pick<PlacedOrder, "orderId" | "input"> & {
    readonly deadline: number;
    readonly budget: bigint;
    readonly jobs: readonly { readonly jobId: Hex; readonly keeper: Address }[];
    readonly refunded: bigint | undefined;
    readonly result: Hex | undefined;
    readonly isCallbackPending: boolean;
  };

/** Reads an order's state and history. */
export async function readOrder(context: Context, placed: PlacedOrder): Promise<ShownOrder> {
  const jobOrders = requireJobOrders(context);
  const client = await context.reader();
  const { orderId, order, input } = placed;
  const [state, logs, isCallbackPending] = await Promise.all([
    getOrderState(client, { jobOrders, orderId }),
    getOrderLogs(client, { jobOrders, ...placed, signal: context.signal }),
    client.public.readContract({
      address: jobOrders,
      abi: jobOrdersAbi,
      functionName: "isCallbackPending",
      args: [orderId],
    }),
  ]);
  const jobs = logs.flatMap((log) => (log.eventName === "OrderOpened" ? [log.args] : []));
  const delivered = logs.find((log) => log.eventName === "OrderDelivered")?.args;
  const ended = delivered ?? logs.find((log) => log.eventName === "OrderFailed")?.args;
  return {
    orderId,
    ...order,
    input,
    ...state,
    deadline: state.orderedAt + order.terms.timeout,
    budget: getOrderStake(order.terms) + order.terms.keeperFee,
    jobs: jobs.map(({ jobId, keeper }) => ({ jobId, keeper })),
    refunded: ended?.refunded,
    result: delivered?.result,
    isCallbackPending,
  };
}

/** `quorate order show`. */
export async function show(context: Context, id: string): Promise<void> {
  await printOrder(context, await findOrder(context, id));
}

/** Prints an order as the command's result. */
export async function printOrder(context: Context, placed: PlacedOrder): Promise<void> {
  const found = await readOrder(context, placed);
  const { orderId, consumer, terms, status, budget, refunded, result } = found;
  const client = await context.reader();
  const [{ format }, balance] = await Promise.all([
    readToken(context, terms.token),
    getOrderBalance(client, { jobOrders: requireJobOrders(context), token: terms.token, account: consumer }),
  ]);
  const field = (label: string, values: readonly string[]): string[] =>
    values.map((value, index) => `${(index === 0 ? label : "").padEnd(10)}${value}`);
  const retry = `it failed. Anyone can retry it: ${context.next(`order retry ${orderId}`)}`;
  const input = size(found.input) <= MAX_PRINTED_INPUT_BYTES ? found.input : "@FILE, with the input from --json";
  const rerun = `to see why, run your program here: quorate order try PROGRAM --input ${input}`;
  context.output.result({ ...found, balance }, [
    `Order     ${orderId}`,
    `Status    ${status}: ${STATUS_TEXTS[status]}`,
    `Consumer  ${consumer}, which has ${format(balance)} left for orders`,
    `Program   ${found.programId}, with ${size(found.input)} bytes of input`,
    `Placed    ${formatTime(found.orderedAt)}, deadline ${formatTime(found.deadline)}`,
    ...field("Providers", [`${terms.quorum} of ${terms.seats} must agree, chosen from:`, ...terms.providers]),
    refunded === undefined
      ? `Budget    ${format(budget)} locked, including a keeper's fee of ${format(terms.keeperFee)}`
      : `Cost      ${format(budget - refunded)}, and ${format(refunded)} refunded`,
    ...field(
      "Jobs",
      found.jobs.map(({ jobId, keeper }) => `${jobId} by keeper ${keeper}`),
    ),
    ...field("Result", result === undefined ? [] : [result]),
    ...field("Failure", status === "job-failed" || status === "program-failed" ? [rerun] : []),
    ...field("Callback", found.isCallbackPending ? [retry] : []),
  ]);
}
