export {
  type ErrorCode,
  type ErrorDetailsByCode,
  type ErrorWithCode,
  FatalError,
  isQuorateError,
  QuorateError,
  RetryableError,
  type Store,
} from "@quorate/core";
export type {
  CheckLifecycle,
  CheckResult,
  CheckSummary,
  Checks,
  FinishCheckOptions,
  FinishChecksOptions,
  StartCheckParameters,
  StartedCheck,
} from "./checks/types.ts";
export type { Amount, Token } from "./connect/amounts.ts";
export type { BatchResult, TaskOutput } from "./connect/batch.ts";
export { type Connection, connect } from "./connect/connect.ts";
export type { ConnectOptions } from "./connect/context.ts";
export type {
  BatchRequest,
  EstimateRequest,
  JobRequest,
  PeriodRequest,
  SeriesRequest,
  TableReading,
  WithTables,
  WithWarnings,
} from "./connect/job-request.ts";
export {
  type DrawnSeed,
  getSeedSettings,
  withDrawnSeed,
} from "./draws/seed-placeholders.ts";
export { ContractRefused } from "./errors/errors.ts";
export { type FileRunStoreOptions, fileRunStore } from "./internal/storage/file-run-store.ts";
export type { LaterNumber, Settling } from "./legacy/node-names.ts";
export { describeDoubt, laterSettingsOf, previewApart, settleDoubts, withNumber } from "./legacy/node-names.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  cacheFolder,
} from "./load/cache-folder.ts";
export { readInstalledFile } from "./load/installed-file.ts";
export { loadProgram } from "./load/load-program.ts";
export { previewIsolated, previewOwn } from "./load/preview.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  nameInPackage,
} from "./load/read-files.ts";
export {
  type AmbiguityOptions,
  /** @deprecated Only meant for the command line and the web app. */
  describeAmbiguity,
  resolveAmbiguities,
} from "./load/table-ambiguities.ts";
export type {
  AskAboutTable,
  ConfirmMapping,
  FileReport,
  LoadedProgram,
  LoadOptions,
  OptionSpelling,
  ProgramSource,
  TableOptions,
} from "./load/types.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  findGarbledTexts,
  /** @deprecated Only meant for the command line and the web app. */
  findUnsetValues,
} from "./load/warnings.ts";
export { type FileQueryStoreOptions, fileQueryStore } from "./queries/storage/file-query-store.ts";
export { fileSubjectStore } from "./queries/storage/file-subject-store.ts";
export {
  type FileKeyStore,
  type FileKeyStoreOptions,
  fileKeyStore,
  type JobSummary,
} from "./requester/storage/file-key-store.ts";
