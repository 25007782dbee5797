// For Quorate's own packages. Any release may change these.

export { fileCheckStore } from "./checks/file-check-store.ts";
export type { StartCheckParameters } from "./checks/types.ts";
export {
  type AccountFolder,
  getJobProtection,
  getQueryProtection,
  listAccountFolders,
} from "./connect/account-folders.ts";
export { openSendingStore } from "./connect/account-journal.ts";
export type { Token } from "./connect/amounts.ts";
export { bindConnection } from "./connect/connect.ts";
export type { FrontEnd, LoadedWork, WithFrontEnd } from "./connect/front-end.ts";
export type { BatchRequest, JobRequest } from "./connect/job-request.ts";
export { toSendingStore } from "./connect/sending-store.ts";
export { toStoreKey } from "./connect/store-secrets.ts";
export { openTrackRecordFile } from "./connect/track-record-file.ts";
export { withDrawnSeed } from "./draws/seed-placeholders.ts";
export { download } from "./internal/download.ts";
export { adviseOption } from "./jobs/advise-option.ts";
export { isUnhashed, LOADER_VERSION } from "./jobs/find/call-hash.ts";
export { matchRuns } from "./jobs/find/match-runs.ts";
export { checkProjectRun, NOT_CHECKED } from "./jobs/project-check.ts";
export { getIdentities, getInputPaths } from "./jobs/to-draft.ts";
export { cacheFolder } from "./load/cache-folder.ts";
export { hashSource } from "./load/hash-source.ts";
export { readInstalledFile } from "./load/installed-file.ts";
export { previewIsolated } from "./load/preview.ts";
export { buildScript } from "./load/project/build-script.ts";
export { findLanguage } from "./load/project/language.ts";
export { toPackagePath } from "./load/project/package-path.ts";
export { placeInputs } from "./load/project/read-layout.ts";
export { expandData, nameInPackage, parseNamedFile, readInput } from "./load/read-files.ts";
export { withFileLines } from "./load/run-warnings.ts";
export { addSecretFile, describeLeftOut, mayBeSecret, splitSecrets } from "./load/secrets.ts";
export { type AmbiguityOptions, describeAmbiguity, resolveAmbiguities } from "./load/table-ambiguities.ts";
export type { AskAboutTable, ConfirmMapping, FileReport, OptionSpelling } from "./load/types.ts";
export * from "./node.ts";
export { type FileQueryStoreOptions, fileQueryStore } from "./queries/storage/file-query-store.ts";
export type { FileKeyStore, JobSummary } from "./requester/storage/file-key-store.ts";
