import {
  getOrder,
  getOrderLogs,
  getOrderState,
  hasOrderEnded,
  type OrderLog,
  type OrderStatus,
  type PlacedOrder,
} from "@quorate/sdk/internal/orders";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import type { Address, Hex } from "viem";
import { useSession } from "../../connection/index.ts";
import { useAttention } from "../../lib/attention.ts";
import { useEachBlock } from "../../market/index.ts";

/** An order as the chain has it. */
export type KnownOrder = PlacedOrder & { readonly status: OrderStatus; readonly logs: readonly OrderLog[] };

/** Reads an order, and follows it until it has ended. */
export function useOrder(
  jobOrders: Address,
  orderId: Hex,
): { readonly order: KnownOrder | undefined; readonly status: OrderStatus | undefined; readonly error: unknown } {
  const { jobs, networkKey } = useSession();
  const [hasEnded, setEnded] = useState(false);

  const state = useEachBlock({
    queryKey: ["order state", networkKey, orderId],
    enabled: !hasEnded,
    queryFn: () => getOrderState(jobs, { jobOrders, orderId }),
  });
  const status = state.data?.status;
  const exists = status !== undefined && status !== "none";
  if (exists && hasOrderEnded(status) && !hasEnded) setEnded(true);
  useAttention(exists && !hasEnded);

  const order = useQuery({
    queryKey: ["order", networkKey, orderId, status],
    enabled: exists,
    placeholderData: keepPreviousData,
    async queryFn({ signal }): Promise<KnownOrder> {
      const placed = await getOrder(jobs, { jobOrders, orderId, signal });
      const logs = await getOrderLogs(jobs, { jobOrders, orderId, blockNumber: placed.blockNumber, signal });
      return { ...placed, status: status as OrderStatus, logs };
    },
  });

  return { order: order.data, status, error: state.error ?? order.error };
}
