// Opens the runs and draws that earlier releases saved, so that nobody pays for one again.
export { findLockedCopy, findLockedVersion } from "./locked-version.ts";
export { migrateRun } from "./migrate-run.ts";
export { toPreviousVersion } from "./previous-version.ts";
