// Jobs that contracts order.

export { withAbiHelpers } from "./orders/abi/with-abi-helpers.ts";
export { keepOrder } from "./orders/keep-order.ts";
export type { Keeper, KeepOrderOptions } from "./orders/keeper.ts";
export { hasOrderEnded, type PlacedOrder } from "./orders/order.ts";
export {
  depositOrderFunds,
  type PlaceOrderParameters,
  placeOrder,
  withdrawOrderFunds,
} from "./orders/order-actions.ts";
export { MAX_ORDER_RESULT_BYTES, type OrderProgram, toOrderProgram } from "./orders/program.ts";
export { publishOrderProgram } from "./orders/publish-program.ts";
export { getOrderState, type OrderState } from "./orders/read-orders.ts";
