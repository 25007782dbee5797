export { findStoppers } from "./find-stoppers.ts";
export { packageOfTasks } from "./package-of-tasks.ts";
export * from "./read-tasks.ts";
export * from "./task-table.ts";
export * from "./trial.ts";
