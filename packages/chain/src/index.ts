export { createFollower, type Follower } from "./follower/follower.ts";
export type { FollowerOptions } from "./follower/options.ts";
export { isLocalChain } from "./local-chains.ts";
export { memoryStore } from "./memory-store.ts";
export { type RpcTransportOptions, rpcTransport } from "./rpc/transport.ts";
export { logRangeOf } from "./sources/call-limiter.ts";
export { parseRpcLimitError } from "./sources/limit-errors.ts";
export { createLogReader, type LogReader } from "./sources/log-reader.ts";
export { viemBlockSource } from "./sources/viem-source.ts";
