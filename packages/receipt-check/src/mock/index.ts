/** For tests of sites that check receipts: a market without a chain. */
export { type MockNode, mockNode, type NodeCall } from "./node.ts";
export {
  type MockQueryMarket,
  type MockReceiptKind,
  type MockReceiptParameters,
  mockQueryMarket,
} from "./query-market.ts";
