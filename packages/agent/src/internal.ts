// For Quorate's own packages. Any release may change these.

export * from "./index.ts";
export { type Agent, createAgent } from "./internal/agent.ts";
export { agentConfigSchema } from "./internal/config/config.ts";
export { examplePolicy } from "./internal/config/example-policy.ts";
export { type Policy, policySchema } from "./internal/config/policy.ts";
export { factEvents, journalSteps } from "./internal/journal/journal-entry.ts";
export { emptyState, type VoteRecord } from "./internal/journal/state.ts";
export type { Refusals } from "./internal/offers/refusals.ts";
export { getKeeperLimits } from "./internal/orders/judge-order.ts";
export type { SandboxPort } from "./internal/performing/answer.ts";
export { createVoteGuard } from "./internal/performing/vote-guard.ts";
export { judgePanel } from "./internal/planning/judge-panel.ts";
export { createChainReader } from "./internal/runtime/chain-reader.ts";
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
export { type Duty, dutyOrder } from "./internal/runtime/rotation.ts";
export { getAgentStorage } from "./internal/runtime/run-agent.ts";
export { runTasks } from "./internal/runtime/workers.ts";
