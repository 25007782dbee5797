export { findPoisonTasks, findStoppers } from "./find-poison-tasks.ts";
export { packageOfTasks, packageTasks } from "./package-tasks.ts";
export {
  columnsInArguments,
  filesToTasks,
  rowsOfTable,
  rowsToTasks,
  type TaskRow,
  type Tasks,
  tableToRows,
  tasksOfFiles,
  tasksOfRows,
} from "./read-tasks.ts";
export { type TaskTable, taskTable } from "./task-table.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  buildTrialPackage,
  DEFAULT_TASKS_PER_JOB,
  endedWithoutResult,
  /** @deprecated Only meant for the command line and the web app. */
  findErrorLine,
  findFailureReasons,
  /** @deprecated Only meant for the command line and the web app. */
  fitTasks,
  isOver,
  MOST_PER_JOB,
  /** @deprecated Only meant for the command line and the web app. */
  readTrialResults,
  readTried,
  reasonIn,
  sampleOf,
  /** @deprecated Only meant for the command line and the web app. */
  sampleTasks,
  type TriedTask,
  trialOf,
} from "./trial.ts";
