export { longestLock, type Prices, priceOf, type TokenTerms as TokenPolicy } from "@quorate/core";
export { agentHoldings, factsOf, gasMoneyOfDay, placeOf, pricesOf, readOutlook, stepOf, turnOf } from "./deprecated.ts";
export { type Agent, createAgent } from "./internal/agent.ts";
export type { AgentPorts, OrderPorts } from "./internal/agent-ports.ts";
export type { AgentStatus, JobPhase, KeeperStatus, RunningJob } from "./internal/agent-status.ts";
export type { AnswerPhase, SandboxPort, WorkersPort } from "./internal/answer.ts";
export { type Authorization, type ChainReader, createChainReader } from "./internal/chain-reader.ts";
export { reportTime } from "./internal/committing.ts";
export { type AgentConfig, agentConfigSchema } from "./internal/config.ts";
export { REDELIVERY_PAUSE_SECONDS } from "./internal/delivering.ts";
export type { EarningsOfWeek, TokenEarnings } from "./internal/earnings.ts";
export type { Effect, MarketCall } from "./internal/effect.ts";
export { wantedEffects } from "./internal/effects.ts";
export { examplePolicy } from "./internal/example-policy.ts";
export { type Explanation, explainJob } from "./internal/explain.ts";
export { estimateDailyGasCost } from "./internal/gas-watch.ts";
export { MAX_ATTEMPTS } from "./internal/job-view.ts";
export {
  type ChainFact,
  type CloseReason,
  decodeEntry,
  duties,
  type EntryKind,
  encodeEntry,
  type FactEventName,
  factEvents,
  getJournalStep,
  type JournalEntry,
  journalSteps,
  type OfferRecord,
  type TransactionDuty,
} from "./internal/journal-entry.ts";
export type { Reason } from "./internal/judge-panel.ts";
export { judgePanel, type PanelJudgement } from "./internal/judge-panel.ts";
export {
  escrowBound,
  judgeRequest,
  type RequestFacts,
  type RequestJudgement,
} from "./internal/judge-request.ts";
export {
  judgeOnce,
  type KnownJob,
  listKnownJobs,
  readAgentAddresses,
  readEarnings,
  readExplanation,
  readKeptOrders,
  readOpenWork,
  readPendingCalls,
} from "./internal/offline.ts";
export { getKeeperLimits, type KeeperLimits } from "./internal/orders/judge-order.ts";
export { type Policy, policySchema } from "./internal/policy.ts";
export { getProfilePrices } from "./internal/presence.ts";
export { applyMessage, type Message, reduce } from "./internal/reduce.ts";
export type { Refusal, Refusals } from "./internal/refusals.ts";
export type { WouldTake } from "./internal/request-queue.ts";
export { type Duty, dutyOrder, getTurnTime } from "./internal/rotation.ts";
export { getAgentStorage, type RunAgentPorts, runAgent } from "./internal/run-agent.ts";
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
} from "./internal/state.ts";
export { emptyState, findPlace, getJobFacts } from "./internal/state.ts";
export {
  type Answer,
  assertFixed,
  assertFixedSet,
  createVoteGuard,
  type FixedSet,
  type FixedVote,
  type VoteGuard,
} from "./internal/vote-guard.ts";
export { type RunTasksOptions, runTasks } from "./internal/workers.ts";
