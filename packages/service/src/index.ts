export { type FeeInput, type Fees, planFees } from "@quorate/chain";
export { afterCommit, inTransaction, onRollback } from "@quorate/chain/sqlite";
export {
  type FileLock,
  type FileSendingStore,
  fileSendingStore,
  lineOfMember,
  lockFile,
  readWrittenJson,
} from "@quorate/core/node";
export { convertGasCost } from "./coin-rate.ts";
export { type BackupManifest, backupState, hasDatabase, restoreState } from "./database/backup.ts";
export { checkpointWal } from "./database/checkpoint-wal.ts";
export { COPY_TABLE, lockState, type OpenDatabaseOptions, openDatabase, StateDatabase } from "./database/open.ts";
export { createChainCheck } from "./host/chain-check.ts";
export { type Children, createChildren } from "./host/children.ts";
export { createFundGauges, type FundGauges } from "./host/fund-gauges.ts";
export { type CheckResult, type HealthOptions, type HealthServer, startHealthServer } from "./host/health.ts";
export { type HealthThread, type HealthThreadOptions, startHealthThread } from "./host/health-thread.ts";
export { isLeaving, type OpenWork, setLeaving } from "./host/leaving.ts";
export { createLogger, type LoggerOptions, type LogLevel, throttleInfoLogs } from "./host/logger.ts";
export { createMetrics, type Metrics } from "./host/metrics.ts";
export {
  loadPolicyFile,
  PolicyError,
  type PolicyProblem,
  parsePolicy,
  setJsonMembers,
  setJsonValue,
} from "./host/policy-file.ts";
export { endpointName, redact } from "./host/redact.ts";
export { type RunServiceOptions, runService, serviceExitCodes } from "./host/run-service.ts";
export { RUNWAY_WARNING_DAYS, type Runway, watchRunway } from "./host/runway.ts";
export { type BodyLimits, readBody } from "./http/body.ts";
export { type Call, createSourceResolver, limitCalls, type Middleware, measure } from "./http/callers.ts";
export {
  type ConcurrencyLimiter,
  createConcurrencyLimiter,
  createRateLimiter,
  getSourceShare,
  hasShare,
  type RateLimiter,
  type SharedQuota,
} from "./http/limiters.ts";
export { type ListeningServer, type ListenOptions, listenHttp } from "./http/listen.ts";
export { decodeState, encodeState } from "./journal/codec.ts";
export { createJournal, type Journal, type JournalOptions, type JournalRecord } from "./journal/journal.ts";
export { type KeyAccount, keyAccountFrom } from "./keystore/account.ts";
export { replaceSecretFile, writeSecretFile } from "./keystore/files.ts";
export { type CreateKeystoreOptions, copyKeystore, createKeystore, loadKeystore } from "./keystore/keystore.ts";
export {
  type Budget,
  createBudget,
  createPlaces,
  createSourceOf,
  emptyLog,
  limitInfo,
  type Places,
  type Shared,
  withMembers,
} from "./legacy/deprecated.ts";
export { createOutbox } from "./outbox/outbox.ts";
export { type GasCost, type OutboxOutlook, readGasCosts, readOutbox, type WaitingCall } from "./outbox/outlook.ts";
export { outboxSteps } from "./outbox/steps.ts";
export type * from "./outbox/types.ts";
