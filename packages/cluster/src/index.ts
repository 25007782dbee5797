export {
  connectPostgres,
  connectSession,
  databaseError,
  databaseName,
  embedVariables,
  openPool,
  postgresSetting,
} from "@quorate/postgres/driver";
export type { Holdings } from "./legacy/deprecated.ts";
export { type SharedDatabase, shareDatabase } from "./legacy/share.ts";
export { connectWorkers, listWorkers, type WorkerState, type Workers } from "./queue/client.ts";
export { describeWorkers, watchWorkers } from "./queue/health.ts";
export type { QueueOptions } from "./queue/task-board.ts";
export { runWorker, type Tasks, type WorkerOptions } from "./queue/worker.ts";
export type { Blobs } from "./state/blob-store.ts";
export { openBlobs, type SharedBlobs } from "./state/blobs.ts";
export { checkBucket } from "./state/bucket.ts";
export { type LeaderWork, type LeadingOptions, openFolder, type StateFolder, whileLeading } from "./state/leader.ts";
export { type Bucket, type BucketOptions, type Link, readLink, readUsableLink } from "./state/link.ts";
export {
  type Destination,
  type Moved,
  moveToPostgres,
  moveToSqlite,
  type OwnTables,
  type StorageLayout,
} from "./state/move.ts";
export type { HealthAddress, StartHealth } from "./state/role-health.ts";
