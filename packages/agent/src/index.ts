export { longestLock, type Prices, priceOf, type TokenTerms as TokenPolicy } from "@quorate/core";
export { type Agent, createAgent } from "./internal/agent.ts";
export { type AgentConfig, agentConfigSchema } from "./internal/config/config.ts";
export { examplePolicy } from "./internal/config/example-policy.ts";
export { type Policy, policySchema } from "./internal/config/policy.ts";
export {
  type ChainFact,
  type CloseReason,
  duties,
  type FactEventName,
  factEvents,
  getJournalStep,
  journalSteps,
  type OfferRecord,
  type TransactionDuty,
} from "./internal/journal/journal-entry.ts";
export type { JobCounts, KnownJob } from "./internal/journal/known-jobs.ts";
export { applyMessage, reduce } from "./internal/journal/reduce.ts";
export type {
  AgentState,
  BlockRef,
  Horizons,
  JobState,
  PeerMessages,
  ReducerSettings,
  SetRecord,
  SignedSet,
  TransactionRecord,
  VoteRecord,
} from "./internal/journal/state.ts";
export { emptyState, findPlace, getJobFacts } from "./internal/journal/state.ts";
export type { EarningsOfWeek, TokenEarnings } from "./internal/monitoring/earnings.ts";
export { type Explanation, explainJob } from "./internal/monitoring/explain.ts";
export {
  escrowBound,
  judgeRequest,
  type RequestFacts,
  type RequestJudgement,
} from "./internal/offers/judge-request.ts";
export type { Refusal, Refusals } from "./internal/offers/refusals.ts";
export type { WouldTake } from "./internal/offers/request-queue.ts";
export { getKeeperLimits, type KeeperLimits } from "./internal/orders/judge-order.ts";
export type { AnswerPhase, SandboxPort, WorkersPort } from "./internal/performing/answer.ts";
export {
  type Answer,
  assertFixed,
  assertFixedSet,
  createVoteGuard,
  type FixedSet,
  type FixedVote,
  type VoteGuard,
} from "./internal/performing/vote-guard.ts";
export { reportTime } from "./internal/planning/committing.ts";
export { REDELIVERY_PAUSE_SECONDS } from "./internal/planning/delivering.ts";
export type { Effect, MarketCall } from "./internal/planning/effect.ts";
export { wantedEffects } from "./internal/planning/effects.ts";
export { MAX_ATTEMPTS } from "./internal/planning/job-view.ts";
export type { Reason } from "./internal/planning/judge-panel.ts";
export { judgePanel, type PanelJudgement } from "./internal/planning/judge-panel.ts";
export type { AgentPorts, OrderPorts } from "./internal/runtime/agent-ports.ts";
export type { AgentStatus, JobPhase, KeeperStatus, RunningJob } from "./internal/runtime/agent-status.ts";
export { type Authorization, type ChainReader, createChainReader } from "./internal/runtime/chain-reader.ts";
export { estimateDailyGasCost } from "./internal/runtime/gas-watch.ts";
export {
  countKnownJobs,
  judgeOnce,
  listKnownJobs,
  readAgentAddresses,
  readEarnings,
  readExplanation,
  readKeptOrders,
  readOpenWork,
  readOwnRecord,
  readPendingCalls,
} from "./internal/runtime/offline.ts";
export { getProfilePrices } from "./internal/runtime/presence.ts";
export { type Duty, dutyOrder, getTurnTime } from "./internal/runtime/rotation.ts";
export { getAgentStorage, type RunAgentPorts, runAgent } from "./internal/runtime/run-agent.ts";
export { type RunTasksOptions, runTasks } from "./internal/runtime/workers.ts";
export {
  agentHoldings,
  factsOf,
  gasMoneyOfDay,
  placeOf,
  pricesOf,
  readOutlook,
  stepOf,
  turnOf,
} from "./legacy/deprecated.ts";
export { decodeEntry, type EntryKind, encodeEntry, type JournalEntry, type Message } from "./legacy/entries.ts";
