export { withAbiHelpers } from "./abi/with-abi-helpers.ts";
export { type FetchOrderProgramParameters, fetchOrderProgram } from "./fetch-program.ts";
export { keepOrder } from "./keep-order.ts";
export type { Keeper, KeeperCall, KeeperEvent, KeeperSender, KeeperStep, KeepOrderOptions } from "./keeper.ts";
export {
  decodeOrderLog,
  getOrderId,
  getOrderJobOptions,
  getOrderStake,
  hasOrderEnded,
  type Order,
  type OrderEvent,
  type OrderStatus,
  type OrderTerms,
  type PlacedOrder,
} from "./order.ts";
export {
  type DepositOrderFundsParameters,
  depositOrderFunds,
  encodeOrderCall,
  type OrderCall,
  type OrderWriteOptions,
  type PlaceOrderParameters,
  placeOrder,
  type RetryOrderCallbackParameters,
  retryOrderCallback,
  type WithdrawOrderFundsParameters,
  withdrawOrderFunds,
} from "./order-actions.ts";
export { decodeOrderError, orderContractErrors } from "./order-errors.ts";
export {
  MAX_ORDER_INPUT_BYTES,
  MAX_ORDER_RESULT_BYTES,
  type OrderProgram,
  toOrderProgram,
  withOrderInput,
} from "./program.ts";
export { type PublishOrderProgramParameters, publishOrderProgram } from "./publish-program.ts";
export {
  type GetOrderBalanceParameters,
  getOrder,
  getOrderBalance,
  getOrderLogs,
  getOrderState,
  type ListOrdersParameters,
  listOrders,
  type OrderLog,
  type OrderParameters,
  type OrderState,
  toPlacedOrder,
} from "./read-orders.ts";
