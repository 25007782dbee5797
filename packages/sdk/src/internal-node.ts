// For Quorate's own packages. Any release may change these.

export type { Token } from "./client/amounts.ts";
export { bindConnection } from "./client/connect.ts";
export { getDefaultLabel } from "./client/drafts.ts";
export type { FrontEnd, LoadedWork, WithFrontEnd } from "./client/front-end.ts";
export type { BatchRequest, JobRequest } from "./client/job-request.ts";
export { getLinkedRules, withJobFileNames } from "./client/link-request.ts";
export {
  type AccountFolder,
  getDefaultRoot,
  listAccountFolders,
} from "./client/store/account-folders.ts";
export { openSendingStore } from "./client/store/account-journal.ts";
export { type AccountStore, isFromCommandLine, toJobStores, toQueryStores } from "./client/store/account-store.ts";
export { type FolderAccess, getProtection, openFolderStore } from "./client/store/folder-store.ts";
export { locateAccountFolder } from "./client/store/locate-folder.ts";
export { isMoved } from "./client/store/moved-marker.ts";
export { type RunRecord, readRunRecords } from "./client/store/run-records.ts";
export { toStoreKey } from "./client/store/store-secrets.ts";
export { upgradeFolder } from "./client/store/upgrade-folder.ts";
export { openTrackRecordFile } from "./client/track-record-file.ts";
export { download } from "./common/download.ts";
export { adviseOption } from "./jobs/advise-option.ts";
export { isUnhashed, LOADER_VERSION } from "./jobs/find/call-hash.ts";
export { matchRuns } from "./jobs/find/match-runs.ts";
export { checkProjectRun, NOT_CHECKED } from "./jobs/project-check.ts";
export type { FileKeyStore } from "./jobs/steps/storage/file-key-store.ts";
export type { JobSummary } from "./jobs/steps/storage/job-summary.ts";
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
export { withDrawnSeed } from "./programs/seed-placeholders.ts";
export { ADVISE_SIGNS, describeQuestion } from "./programs/tables/open-questions.ts";
export { quoteText } from "./programs/tables/quote.ts";
export { fileCheckStore } from "./queries/checks/file-check-store.ts";
export type { StartCheckParameters } from "./queries/checks/types.ts";
export { fileQueryStore } from "./queries/storage/file-query-store.ts";
export { toPassphrase } from "./store/passphrase.ts";
export { putIfAbsent } from "./store/section.ts";
