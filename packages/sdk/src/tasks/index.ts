export {
  findStoppers,
  isOver,
  MOST_PER_JOB,
  packageOfTasks,
  readTried,
  reasonIn,
  rowsOfTable,
  sampleOf,
  tasksOfFiles,
  tasksOfRows,
  trialOf,
} from "../legacy/task-names.ts";
export { findPoisonTasks } from "./find-poison-tasks.ts";
export { packageTasks } from "./package-tasks.ts";
export {
  columnsInArguments,
  filesToTasks,
  rowsToTasks,
  type TaskRow,
  type Tasks,
  tableToRows,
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
  /** @deprecated Only meant for the command line and the web app. */
  readTrialResults,
  /** @deprecated Only meant for the command line and the web app. */
  sampleTasks,
  type TriedTask,
} from "./trial.ts";
