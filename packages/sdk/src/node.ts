export * from "./connect/connect.ts";
export type { ConnectOptions } from "./connect/context.ts";
export { type FileRunStoreOptions, fileRunStore } from "./jobs/fileRunStore.ts";
export { type FileQueryStoreOptions, fileQueryStore } from "./queries/fileQueryStore.ts";
export { fileSubjectStore } from "./queries/fileSubjectStore.ts";
export {
  type FileKeyStore,
  type FileKeyStoreOptions,
  fileKeyStore,
  type JobSummary,
} from "./requester/fileKeyStore.ts";
