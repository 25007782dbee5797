export {
  CHAINS_PACE_MS,
  findBlockTimeWarning,
  getPollIntervalMs,
  measureBlockTime,
  measureChain,
  pollMsOf,
  resolvePollingProfile,
  rhythmOf,
} from "./block-time.ts";
export { bloomHoldsLog, bloomMayMatch, bloomOf, logMatches } from "./bloom.ts";
export {
  type ChainFacts,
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
export * from "./errors.ts";
export { areFeesSufficient, type FeeInput, type Fees, isEnough, planFees } from "./fees.ts";
export { createFollower, type Follower, type FollowerCounters, type FollowerStatus } from "./follower/follower.ts";
export type { Gap, GapPlan } from "./follower/gap.ts";
export type { FollowerOptions, FollowerPace } from "./follower/options.ts";
export * from "./follower/step.ts";
export { addGasMargin, estimateGasLimit, type GasRules, getEstimateCeiling, getGasRules } from "./gas-limit.ts";
export { readDataFeePerGas, readGasPrice } from "./gas-price.ts";
export { isLocalChain } from "./local-chains.ts";
export { applyUpdate, memoryStore } from "./memory-store.ts";
export {
  askNodes,
  askNodesOf,
  findQuorateError,
  type QuorumReadResult,
  quorateErrorIn,
  quorumRead,
  quorumReadWith,
  type ReaderParameters,
  type SureReading,
} from "./quorum-read.ts";
export { type AgreeingOptions, agreeing, quorumTransport, type RpcQuorumOptions } from "./quorum-transport.ts";
export { readOpStackFee, readRollupFee } from "./rollup-fees.ts";
export {
  getFailoverClient,
  isEndpointLate,
  lightRpcTransport,
  type RpcTransportOptions,
  rpcEndpoints,
  rpcTransport,
} from "./rpc/transport.ts";
export {
  type BroadcastVerdict,
  classifyBroadcastError,
  errorText,
  findEndpointAnswers,
  judgeBroadcast,
  leastTipIn,
  parseMinPriorityFee,
  revertData,
  revertDataIn,
} from "./rpc-errors.ts";
export { type Sleep, sleep, withTimeout } from "./sleep.ts";
export { headerHash, type RpcHeader } from "./sources/header-hash.ts";
export { parseRpcLimitError, type Refusal, type RpcLimitError, refusalOf } from "./sources/limit-errors.ts";
export { getAdvisedRate, keepsUp } from "./sources/limits.ts";
export { createLogReader, type LogReader, type LogSearch } from "./sources/log-reader.ts";
export { type KnownLogRange, logRangeOf, nodeTransport } from "./sources/node-transport.ts";
export { type RpcClient, type ViemBlockSourceOptions, viemBlockSource } from "./sources/viem-source.ts";
export { type ChainTimeouts, getChainTimeouts } from "./timeouts.ts";
export { type KnownToken, tokensOf } from "./tokens.ts";
export type * from "./types.ts";
export { findWaitedBlock, findWaitWarning, getWait, type Wait, type WaitKind } from "./waits.ts";
