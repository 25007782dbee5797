// For Quorate's own packages. Any release may change these.

export * from "./index.ts";
export type { AuditLogEntry } from "./internal/audit.ts";
export { domainConfigSchema, type LoginConfig, parseDomainConfig } from "./internal/config.ts";
export { checkLogout, type LogoutSupport } from "./internal/consent/check-logout.ts";
export { listAmountColumns } from "./internal/import/amount-columns.ts";
export { type ColumnCounts, countColumns } from "./internal/import/count-columns.ts";
export type { ImportMapping } from "./internal/import/mapping.ts";
export { needsMultiplier, presets, proposeMapping } from "./internal/import/presets.ts";
export { type ImportInspection, inspectRecords, readColumns, readDoubts } from "./internal/import/preview.ts";
export type { ImportProgress, ImportReport } from "./internal/import/report.ts";
export type { ImportSource } from "./internal/import/rows.ts";
export { isTimeZone } from "./internal/import/timestamps.ts";
export {
  auditLog,
  createEnrollmentCodes,
  domainStatus,
  eraseSubject,
  importRecords,
  initDomain,
  parseImportMapping,
  publishOnce,
  readDomainEarnings,
  readDomainWork,
  registerSubject,
  renameSubject,
  replaceAgentKey,
  type StateAccess,
  settleJobs,
} from "./internal/offline.ts";
export { getDomainStorage } from "./internal/open-state.ts";
export type { StateSummary } from "./internal/operations.ts";
export { signDomainProfile } from "./internal/serving/profile.ts";
export { proofTasks } from "./internal/serving/workers.ts";
