export { findPoisonTasks, findStoppers } from "./find-stoppers.ts";
export { packageOfTasks, packageTasks } from "./package-of-tasks.ts";
export * from "./read-tasks.ts";
export * from "./task-table.ts";
export * from "./trial.ts";
