// For Quorate's own packages. Any release may change these.

export {
  CHAINS_PACE_MS,
  findBlockTimeWarning,
  getPollIntervalMs,
  measureBlockTime,
  measureChain,
  resolvePollingProfile,
} from "./block-time.ts";
export { bloomHoldsLog, bloomOf, logMatches } from "./bloom.ts";
export {
  type ChainProfile,
  chainOf,
  chains,
  formatGasMoney,
  getChainFacts,
  getTiming,
  isTestnet,
  TEST_CHAINS,
} from "./chains.ts";
export { type CheckedJob, foldCheckedJob, matchesCheckedJob, readCheckedJob } from "./checked-job.ts";
export { type DecodedEvent, decodeLog, decodeMarketLog, jobEventOf, type MarketEvent, marketEvents } from "./decode.ts";
export { ChainMismatchError } from "./errors.ts";
export { areFeesSufficient, type Fees, planFees } from "./fees.ts";
export type { FollowerStatus } from "./follower/follower.ts";
export type { Gap, GapPlan } from "./follower/gap.ts";
export { addGasMargin, estimateGasLimit, type GasRules, getEstimateCeiling, getGasRules } from "./gas-limit.ts";
export { readDataFeePerGas, readGasPrice } from "./gas-price.ts";
export * from "./index.ts";
export { applyUpdate } from "./memory-store.ts";
export { findQuorateError, type QuorumReadResult, quorumRead, quorumReadWith } from "./quorum-read.ts";
export { quorumTransport } from "./quorum-transport.ts";
export { readOpStackFee } from "./rollup-fees.ts";
export { redactError, redactOwnUrl } from "./rpc/redact.ts";
export { getFailoverClient, isEndpointLate, lightRpcTransport, rpcEndpoints } from "./rpc/transport.ts";
export {
  classifyBroadcastError,
  errorText,
  findEndpointAnswers,
  parseMinPriorityFee,
  revertData,
  revertDataIn,
} from "./rpc-errors.ts";
export { withTimeout } from "./sleep.ts";
export type { KnownLogRange } from "./sources/call-limiter.ts";
export { headerHash, type RpcHeader } from "./sources/header-hash.ts";
export { getAdvisedRate, keepsUp } from "./sources/limits.ts";
export type { LogSearch } from "./sources/log-reader.ts";
export type { RpcClient } from "./sources/viem-source.ts";
export { getChainTimeouts } from "./timeouts.ts";
export { type KnownToken, tokensOf } from "./tokens.ts";
export type {
  Batch,
  BlockHeader,
  BlockRef,
  BlockSource,
  ChainWarning,
  FollowedBlock,
  FollowerSnapshot,
  FollowerStore,
  LogFilter,
  RawLog,
  SnapshotUpdate,
} from "./types.ts";
export { findWaitedBlock, findWaitWarning, getWait, type Wait, type WaitKind } from "./waits.ts";
