// For Quorate's own packages. Any release may change these.

export { packageTasks } from "./package-tasks.ts";
export { columnsInArguments, filesToTasks, rowsToTasks, type TaskRow, type Tasks, tableToRows } from "./read-tasks.ts";
export { taskTable } from "./task-table.ts";
export { DEFAULT_TASKS_PER_JOB, findFailureReasons, type TriedTask } from "./trial.ts";
