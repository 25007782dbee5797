// Like `internal.ts`, for what needs Node's modules.

export { fileCheckStore } from "./checks/file-check-store.ts";
export {
  type AccountFolder,
  getJobProtection,
  getQueryProtection,
  listAccountFolders,
} from "./connect/account-folders.ts";
export { openSendingStore } from "./connect/account-journal.ts";
export { bindConnection } from "./connect/connect.ts";
export type { FrontEnd, FrontEndCalls, LoadedWork, WithFrontEnd } from "./connect/front-end.ts";
export { toSendingStore } from "./connect/sending-store.ts";
export { toStoreKey } from "./connect/store-secrets.ts";
export { openTrackRecordFile } from "./connect/track-record-file.ts";
export { download } from "./internal/download.ts";
export { CHANGED_READING } from "./jobs/find/find-batch.ts";
export { getKeptPackage, matchRuns } from "./jobs/find/match-runs.ts";
export { checkProjectRun, NOT_CHECKED } from "./jobs/project-check.ts";
export { getIdentities } from "./jobs/to-draft.ts";
export { adviseProject, findMissingFile } from "./legacy/loader/index.ts";
export { openConnection } from "./legacy/open-connection.ts";
export { loadReleasedPackages } from "./legacy/released-packages.ts";
export { cacheFolder } from "./load/cache-folder.ts";
export { hashSource } from "./load/hash-source.ts";
export { loadFallback } from "./load/load-fallback.ts";
export { toPackagePath } from "./load/project/package-path.ts";
export { expandData, nameInPackage, parseNamedFile, readInput } from "./load/read-files.ts";
export { findRunWarnings, withFileLines } from "./load/run-warnings.ts";
export { mayBeSecret } from "./load/secrets.ts";
export { describeAmbiguity } from "./load/table-ambiguities.ts";
export { findGarbledTexts, findUnsetValues } from "./load/warnings.ts";
