export { findPoisonTasks, findStoppers } from "./find-poison-tasks.ts";
export { packageOfTasks, packageTasks } from "./package-tasks.ts";
export * from "./read-tasks.ts";
export * from "./task-table.ts";
export * from "./trial.ts";
