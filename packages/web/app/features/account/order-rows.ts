import { jobOrdersAbi } from "@quorate/abi";
import type { MarketClient } from "@quorate/sdk";
import { findLogs } from "@quorate/sdk/internal";
import { decodeOrderLog, getOrderStake, type OrderEvent } from "@quorate/sdk/internal/orders";
import { type Address, type Hex, isAddressEqual, pad, toEventSelector } from "viem";
import type { LedgerRow } from "./ledger-rows.ts";

/** Whose orders to read, and from which block. */
export type OrderSearch = {
  readonly jobOrders: Address;
  readonly account: Address;
  readonly token: Address;
  readonly fromBlock: number;
  readonly signal: AbortSignal;
};

type Found = OrderEvent & { readonly block: number; readonly transaction: Hex };

/** An account's deposits for orders, its withdrawals, and a row for each of its orders, oldest first. */
export async function readOrderRows(client: MarketClient, search: OrderSearch): Promise<readonly LedgerRow[]> {
  const events = await readEvents(client, search);

  const refunds = new Map<Hex, bigint>();
  for (const { eventName, args } of events)
    if (eventName === "OrderDelivered" || eventName === "OrderFailed") refunds.set(args.orderId, args.refunded);

  const rows: LedgerRow[] = [];
  for (const event of events) {
    const row = toRow(event, search.token, refunds);
    if (row === undefined) continue;

    const { timestamp } = await client.public.getBlock({ blockNumber: BigInt(event.block) });
    rows.push({ ...row, at: Number(timestamp), transaction: event.transaction });
  }
  return rows;
}

async function readEvents(client: MarketClient, search: OrderSearch): Promise<readonly Found[]> {
  const { jobOrders, fromBlock, signal } = search;
  const select = (names: RegExp): Hex[] =>
    jobOrdersAbi.flatMap((item) => (item.type === "event" && names.test(item.name) ? toEventSelector(item) : []));

  const account = pad(search.account.toLowerCase() as Hex);
  const filters = [
    [select(/^(Deposited|Withdrawn|OrderPlaced|OrderFailed)$/), null, account],
    [select(/^OrderDelivered$/), null, null, account],
  ];

  const found: Found[] = [];
  for (const topics of filters) {
    const logs = findLogs({ ...client, market: jobOrders }, topics, fromBlock, { signal, isOldestFirst: true });
    for await (const log of logs) {
      const event = decodeOrderLog(log);
      if (event !== undefined) found.push({ ...event, block: log.blockNumber, transaction: log.transactionHash });
    }
  }
  return found;
}

function toRow(
  { eventName, args }: Found,
  token: Address,
  refunds: ReadonlyMap<Hex, bigint>,
): Omit<LedgerRow, "at" | "transaction"> | undefined {
  if (eventName === "Deposited" && isAddressEqual(args.token, token))
    return { kind: "orderDeposit", amount: args.amount };
  if (eventName === "Withdrawn" && isAddressEqual(args.token, token))
    return { kind: "orderWithdrawal", amount: -args.amount };
  if (eventName !== "OrderPlaced" || !isAddressEqual(args.order.terms.token, token)) return undefined;

  const { terms } = args.order;
  const budget = getOrderStake(terms) + terms.keeperFee;
  const subject = { kind: "order", id: args.orderId } as const;

  const refunded = refunds.get(args.orderId);
  if (refunded === undefined) return { kind: "escrow", subject, amount: -budget };
  return { kind: "payment", subject, amount: refunded - budget, refunded };
}
