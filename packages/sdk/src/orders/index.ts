// For Quorate's own packages. Any release may change these.

export * from "../orders.ts";
export { fetchOrderProgram } from "./fetch-program.ts";
export type { KeeperCall, KeeperEvent, KeeperStep } from "./keeper.ts";
export {
  decodeOrderLog,
  getOrderId,
  getOrderJobOptions,
  getOrderStake,
  type Order,
  type OrderEvent,
  type OrderStatus,
  type OrderTerms,
} from "./order.ts";
export { retryOrderCallback } from "./order-actions.ts";
export { decodeOrderError, orderContractErrors } from "./order-errors.ts";
export { withOrderInput } from "./program.ts";
export { getOrder, getOrderBalance, getOrderLogs, listOrders, type OrderLog, toPlacedOrder } from "./read-orders.ts";
