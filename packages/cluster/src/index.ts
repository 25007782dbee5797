// For Quorate's own packages. Any release may change these.

export {
  connectPostgres,
  connectSession,
  databaseError,
  databaseName,
  embedVariables,
  openPool,
  postgresSetting,
} from "@quorate/postgres/internal/driver";
export { connectWorkers, listWorkers, type Workers } from "./queue/client.ts";
export { describeWorkers, watchWorkers } from "./queue/health.ts";
export { runWorker, type Tasks } from "./queue/worker.ts";
export type { Blobs } from "./state/blob-store.ts";
export { openBlobs, type SharedBlobs } from "./state/blobs.ts";
export { checkBucket } from "./state/bucket.ts";
export { openFolder, type StateFolder, whileLeading } from "./state/leader.ts";
export { type Bucket, type BucketOptions, type Link, readLink, readUsableLink } from "./state/link.ts";
export { type Moved, moveToPostgres, moveToSqlite, type OwnTables, type StorageLayout } from "./state/move.ts";
export type { StartHealth } from "./state/role-health.ts";
