// For Quorate's own packages. Any release may change these.

export { inTransaction } from "@quorate/chain/internal/sqlite";
export { type FileLock, lineOfMember, lockFile, readWrittenJson } from "@quorate/core/internal/node";
export { fileSendingStore } from "@quorate/core/node";
export { convertGasCost } from "./coin-rate.ts";
export { backupState, restoreState } from "./database/backup.ts";
export { checkpointWal } from "./database/checkpoint-wal.ts";
export { decodeState, encodeState } from "./database/codec.ts";
export { COPY_TABLE, lockState, type OpenDatabaseOptions, openDatabase, StateDatabase } from "./database/open.ts";
export { createChainCheck } from "./host/chain-check.ts";
export { createFundGauges, type FundGauges } from "./host/fund-gauges.ts";
export { type CheckResult, type HealthOptions, type HealthServer, startHealthServer } from "./host/health.ts";
export { type HealthThread, startHealthThread } from "./host/health-thread.ts";
export { isLeaving, type OpenWork, setLeaving } from "./host/leaving.ts";
export { createLogger, throttleInfoLogs } from "./host/logger.ts";
export { createMetrics, type Metrics } from "./host/metrics.ts";
export { loadPolicyFile, parsePolicy, setJsonMembers, setJsonValue } from "./host/policy-file.ts";
export { redact } from "./host/redact.ts";
export { runService } from "./host/run-service.ts";
export { RUNWAY_WARNING_DAYS, type Runway, watchRunway } from "./host/runway.ts";
export { readBody } from "./http/body.ts";
export { type Call, createSourceResolver, limitCalls, measure } from "./http/callers.ts";
export {
  createConcurrencyLimiter,
  createRateLimiter,
  getSourceShare,
  hasShare,
  type RateLimiter,
} from "./http/limiters.ts";
export { type ListeningServer, listenHttp } from "./http/listen.ts";
export { type KeyAccount, keyAccountFrom } from "./keystore/account.ts";
export { replaceSecretFile } from "./keystore/files.ts";
export { copyKeystore, createKeystore, loadKeystore } from "./keystore/keystore.ts";
export { createOutbox } from "./outbox/outbox.ts";
export { type GasCost, type OutboxOutlook, readGasCosts, readOutbox, type WaitingCall } from "./outbox/outlook.ts";
export type {
  Intent,
  Outbox,
  OutboxItem,
  OutboxOptions,
  OutboxPolicy,
  OutboxResult,
  OutboxStatus,
} from "./outbox/types.ts";
