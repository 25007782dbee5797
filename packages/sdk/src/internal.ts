// For Quorate's own packages. Any release may change these.

export { mintTestTokens } from "./actions/mint-test-tokens.ts";
export { readAnnouncement, writeAnnouncement } from "./certificates/announcement.ts";
export type { CheckHooks } from "./checks/types.ts";
export {
  type FoundingProvider,
  getSharedSettings,
  NETWORK_NAME,
  type NetworkFile,
  networkSchema,
  parseNetworkFile,
} from "./client/network.ts";
export { createChainClient, toViemChain } from "./client/public-client.ts";
export { memorySendingStore, type SendingStore } from "./client/sending-store.ts";
export { confirmAgents } from "./directory/confirm-agents.ts";
export { listMissing } from "./directory/list-missing.ts";
export type { Listing } from "./directory/listing.ts";
export { connectRelays, createNetworkClients, type NetworkClients, withSigner } from "./directory/network-clients.ts";
export { updateListing } from "./directory/update-listing.ts";
export { replaceServers } from "./directory/urls.ts";
export { PLACEHOLDERS } from "./draws/seed-placeholders.ts";
export { contractErrors, tokenErrors } from "./errors/contract-errors.ts";
export { toContractError } from "./errors/errors.ts";
export { queryContractErrors } from "./errors/query-contract-errors.ts";
export * from "./index.ts";
export { mayBeBrowserFault } from "./internal/browser-fault.ts";
export { limitSignal } from "./internal/limit-signal.ts";
export { findLogs, isRangeKept } from "./internal/reading/find-log.ts";
export { MAX_LABEL } from "./internal/schemas.ts";
export { awaitVisible } from "./internal/sending/await-visible.ts";
export { findMinedByNonce } from "./internal/sending/is-replaced.ts";
export { checkRunKey } from "./internal/storage/run-store.ts";
export { isDeclinedByUser } from "./internal/wallets/classify-wallet-error.ts";
export { isContractAccount } from "./internal/wallets/is-contract-account.ts";
export { isSmartAccount } from "./internal/wallets/is-smart-account.ts";
export { canBatchCalls, getWalletCapabilities } from "./internal/wallets/wallet-capabilities.ts";
export { checkPreview } from "./jobs/check-preview.ts";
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
export { RUN_PREFIX } from "./jobs/storage/run-index.ts";
export { parseRun } from "./jobs/storage/run-record.ts";
export { judgeJob } from "./jobs/verify-job.ts";
export type { CheckedOrigin } from "./origins/check-origins.ts";
export { type EventsRecipe, parseOriginRecipe, requireOriginBlocks } from "./origins/recipe.ts";
export { hasOrigins } from "./origins/variables.ts";
export { findPrograms, publishProgram } from "./programs/program-relays.ts";
export { PROGRAM_NAME, type PublishedProgram, readProgram, signProgram } from "./programs/published-program.ts";
export { addNewerKeys, isVerifierReplaced } from "./queries/replaced-verifier.ts";
export { describeShortage } from "./requester/offers/describe-shortage.ts";
export { keepNewestOffers } from "./requester/offers/newest-offers.ts";
export { certifyLasting } from "./requester/results/certify-lasting.ts";
export { EVIDENCE_PREFIX, parseSavedEvidence, waitForEvidence } from "./requester/results/saved-evidence.ts";
export {
  getFormatOptions,
  hasOriginalHash,
  isPlainReading,
  parseTableMapping,
  readTableRecord,
} from "./tables/record.ts";
export { areBallotsSorted, canShowBallots, sortBallots } from "./tables/sort-ballots.ts";
export { encodeTableRecord, withoutTotalLine } from "./tables/write-record.ts";
export { buildTrialPackage, findErrorLine, fitTasks, readTrialResults, sampleTasks } from "./tasks/trial.ts";
export { findCreditedNewcomer, getKnownAccounts, type KnownAccounts, PROVING_JOBS } from "./trust/track-record.ts";
export { verifyRecord } from "./trust/verify-record.ts";
