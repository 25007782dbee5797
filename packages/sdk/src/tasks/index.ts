export { findStoppers } from "./findStoppers.ts";
export { packageOfTasks } from "./packageOfTasks.ts";
export * from "./readTasks.ts";
export * from "./taskTable.ts";
export * from "./trial.ts";
