export type { Amount, Token } from "./connect/amounts.ts";
export type { BatchResult, TaskOutput } from "./connect/batch.ts";
export * from "./connect/connect.ts";
export type { ConnectOptions } from "./connect/context.ts";
export type * from "./connect/jobRequest.ts";
export { type FileRunStoreOptions, fileRunStore } from "./jobs/fileRunStore.ts";
export { cacheFolder } from "./load/cacheFolder.ts";
export { loadProgram } from "./load/loadProgram.ts";
export * from "./load/preview.ts";
export { nameInPackage } from "./load/readFiles.ts";
export { type LaterNumber, laterSettingsOf, withNumber } from "./load/rehearsal.ts";
export * from "./load/tableDoubts.ts";
export type * from "./load/types.ts";
export { findGarbledTexts, findUnsetValues } from "./load/warnings.ts";
export { type FileQueryStoreOptions, fileQueryStore } from "./queries/fileQueryStore.ts";
export { fileSubjectStore } from "./queries/fileSubjectStore.ts";
export {
  type FileKeyStore,
  type FileKeyStoreOptions,
  fileKeyStore,
  type JobSummary,
} from "./requester/fileKeyStore.ts";
