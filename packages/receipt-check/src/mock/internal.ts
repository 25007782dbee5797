// For Quorate's own packages. Any release may change these.

export * from "./index.ts";
export { mockNode, type NodeCall } from "./node.ts";
export type { MockReceiptKind } from "./query-market.ts";
