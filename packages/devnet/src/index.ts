export { sumOfBalances, unaccountedMoney } from "./balances.ts";
export type { OrderSummary } from "./demo/auction-scenario.ts";
export { createNarrator, formatMoney, type Narrator } from "./demo/narrator.ts";
export { runScenarios, type ScenariosSummary } from "./demo/run-scenarios.ts";
export { type Fault, type Scenario, scenarios, WALL_TIME_MS } from "./demo/scenarios.ts";
export { type Deployment, deployMarket, localWindows } from "./deploy.ts";
export { listenToRequester, type RequesterEventQueue } from "./event-queue.ts";
export { createFaucet, type Faucet, type Funding } from "./faucet.ts";
export {
  type LocalAgentConfig,
  type LocalMarket,
  type LocalMarketOptions,
  type LocalRelay,
  type MarketRig,
  type NamedRestartable,
  type Provider,
  startLocalMarket,
} from "./market.ts";
export {
  getMoneyFlow,
  type JobSummary,
  type JobTransaction,
  type MoneyFlow,
  type ObservedJob,
  observeJobs,
  summarizeJob,
} from "./observer.ts";
export { type Organization, organizations } from "./organizations.ts";
export { type Actor, siblingModule, startActor, waitForLine } from "./processes.ts";
export { connectRequester } from "./requester-client.ts";
export type { RequesterCommand, RequesterConfig, RequesterEvent } from "./requester-events.ts";
export { type RunDevnetOptions, runDevnet } from "./run-devnet.ts";
