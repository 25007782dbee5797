// For Quorate's own packages. Any release may change these.

export { mintTestTokens } from "./chain/actions/mint-test-tokens.ts";
export {
  type FoundingProvider,
  getSharedSettings,
  NETWORK_NAME,
  type NetworkFile,
  networkSchema,
  parseNetworkFile,
} from "./chain/clients/network.ts";
export { createChainClient, toViemChain } from "./chain/clients/public-client.ts";
export { memorySendingStore, type SendingStore } from "./chain/clients/sending-store.ts";
export { contractErrors, tokenErrors } from "./chain/errors/contract-errors.ts";
export { toContractError } from "./chain/errors/errors.ts";
export { queryContractErrors } from "./chain/errors/query-contract-errors.ts";
export { type EventsRecipe, parseOriginRecipe, requireOriginBlocks } from "./chain/origins/recipe.ts";
export { hasOrigins } from "./chain/origins/variables.ts";
export { findLogs, isRangeKept } from "./chain/reading/find-log.ts";
export { awaitVisible } from "./chain/sending/await-visible.ts";
export { findMinedByNonce } from "./chain/sending/is-replaced.ts";
export { isDeclinedByUser } from "./chain/wallets/classify-wallet-error.ts";
export { isContractAccount } from "./chain/wallets/is-contract-account.ts";
export { isSmartAccount } from "./chain/wallets/is-smart-account.ts";
export { canBatchCalls, getWalletCapabilities } from "./chain/wallets/wallet-capabilities.ts";
export { mayBeBrowserFault } from "./common/browser-fault.ts";
export { limitSignal } from "./common/limit-signal.ts";
export { MAX_LABEL } from "./common/schemas.ts";
export * from "./index.ts";
export { checkPreview } from "./jobs/check-preview.ts";
export { BATCH_PREFIX } from "./jobs/engine/identity.ts";
export { parseState } from "./jobs/engine/saved-state.ts";
export { type FittedRun, findExceededLimit, fitLimits, isSameLimits, withLimits } from "./jobs/fit-limits.ts";
export { describeInterpreterChange, getNewerInterpreter } from "./jobs/interpreter.ts";
export { getAutoLimits } from "./jobs/limits.ts";
export { type JobSettings, openJobClient } from "./jobs/open-job-client.ts";
export { getDrawSettings, lockDraw } from "./jobs/prepare/draw.ts";
export type { FitPackage, RunPlan, TaskTrial } from "./jobs/prepare/types.ts";
export { fitWindows } from "./jobs/prepare/windows.ts";
export { sortByLikelyPanel } from "./jobs/pricing/likely-panel.ts";
export { findTermsProblem } from "./jobs/pricing/takers.ts";
export { EMPTY_RESULT, requireOutput } from "./jobs/require-output.ts";
export { isUnpaid } from "./jobs/run-job.ts";
export { needsSecondPanel } from "./jobs/second-panel.ts";
export { type SettledOutput, settleOutputs } from "./jobs/settle-outputs.ts";
export { describeShortage } from "./jobs/steps/offers/describe-shortage.ts";
export { keepNewestOffers } from "./jobs/steps/offers/newest-offers.ts";
export { EVIDENCE_PREFIX, parseSavedEvidence, waitForEvidence } from "./jobs/steps/results/saved-evidence.ts";
export { RUN_PREFIX } from "./jobs/storage/run-index.ts";
export { judgeJob } from "./jobs/verify-job.ts";
export { areFounders } from "./links/founders.ts";
export { confirmAgents } from "./market/directory/confirm-agents.ts";
export { listMissing } from "./market/directory/list-missing.ts";
export type { Listing } from "./market/directory/listing.ts";
export {
  connectRelays,
  createNetworkClients,
  type NetworkClients,
  withSigner,
} from "./market/directory/network-clients.ts";
export { updateListing } from "./market/directory/update-listing.ts";
export { replaceServers } from "./market/directory/urls.ts";
export {
  findCreditedNewcomer,
  getKnownAccounts,
  type KnownAccounts,
  PROVING_JOBS,
} from "./market/trust/track-record.ts";
export { verifyRecord } from "./market/trust/verify-record.ts";
export { findPrograms, publishProgram } from "./programs/program-relays.ts";
export { PROGRAM_NAME, type PublishedProgram, readProgram, signProgram } from "./programs/published-program.ts";
export { readAnnouncement, writeAnnouncement } from "./programs/rules/announcement.ts";
export { PLACEHOLDERS } from "./programs/seed-placeholders.ts";
export { followLink } from "./programs/tables/follow-link.ts";
export {
  getFormatOptions,
  hasOriginalHash,
  isPlainReading,
  parseTableMapping,
  readTableRecord,
} from "./programs/tables/record.ts";
export { isSavedAs } from "./programs/tables/saved-encoding.ts";
export { areBallotsSorted, canShowBallots, sortBallots } from "./programs/tables/sort-ballots.ts";
export { encodeTableRecord, withoutTotalLine } from "./programs/tables/write-record.ts";
export { buildTrialPackage, findErrorLine, fitTasks, readTrialResults, sampleTasks } from "./programs/tasks/trial.ts";
export type { CheckHooks } from "./queries/checks/types.ts";
export { addNewerKeys, isVerifierReplaced } from "./queries/replaced-verifier.ts";
export {
  type BrowserStore,
  browserStore,
  SITE_STORE,
  sealSection,
  storageUnavailable,
  whenReady,
} from "./store/browser-store.ts";
export { moveRecords, moveSdkDatabases } from "./store/released-databases.ts";
export { checkRunKey } from "./store/run-store.ts";
export { openSection } from "./store/section.ts";
export type { CheckedOrigin } from "./verify/verdict/describe-origins.ts";
