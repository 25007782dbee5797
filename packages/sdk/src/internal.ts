// For the command line and the web app. Any release may change these.
export { mintTestTokens } from "./actions/mint-test-tokens.ts";
export {
  type ConnectionSettings,
  type ConnectionSigner,
  connectRelays,
  createConnection,
  type MarketConnection,
  withSigner,
} from "./connection/connection.ts";
export { type JobSettings, openJobClient } from "./connection/job-client.ts";
export { createNetworkClient, toViemChain } from "./connection/public-client.ts";
export { readHistory } from "./connection/read-history.ts";
export { findLockedPackage } from "./draws/locked-version.ts";
export { isDeclinedByUser } from "./internal/classify-wallet-error.ts";
export { findLogs } from "./internal/find-log.ts";
export { findMinedByNonce } from "./internal/is-replaced.ts";
export { isSmartAccount } from "./internal/is-smart-account.ts";
export {
  type FittedRun,
  findExceededLimit,
  fitLimits,
  isSameLimits,
  withLimits,
} from "./jobs/fit-limits.ts";
export { getAutoLimits } from "./jobs/limits.ts";
export { EMPTY_RESULT, requireOutput } from "./jobs/local-run.ts";
export { isUnpaid } from "./jobs/run-job.ts";
export { parseRun, RUN_PREFIX } from "./jobs/run-record.ts";
export { checkRunKey } from "./jobs/run-store.ts";
export { needsSecondPanel } from "./jobs/second-panel.ts";
export { findTermsProblem, termsNotTaken } from "./jobs/takers.ts";
export { judgeJob } from "./jobs/verify-job.ts";
export { requireOriginBlocks } from "./origins/recipe.ts";
export { hasOrigins } from "./origins/variables.ts";
export { statusNames } from "./requester/job-view.ts";
export { keepNewestOffers } from "./requester/newest-offers.ts";
export { MAX_LABEL } from "./requester/record.ts";
export { buildTrialPackage, findErrorLine, fitTasks, readTrialResults, sampleTasks } from "./tasks/trial.ts";
