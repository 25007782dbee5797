// Former names of `sdk/tasks`.

import { findPoisonTasks } from "../tasks/find-poison-tasks.ts";
import { packageTasks } from "../tasks/package-tasks.ts";
import { filesToTasks, rowsToTasks, tableToRows } from "../tasks/read-tasks.ts";
import {
  buildTrialPackage,
  DEFAULT_TASKS_PER_JOB,
  endedWithoutResult,
  findErrorLine,
  readTrialResults,
  sampleTasks,
} from "../tasks/trial.ts";

/** @deprecated Use {@link findPoisonTasks}. */
export const findStoppers: typeof findPoisonTasks = findPoisonTasks;

/** @deprecated Use {@link packageTasks}. */
export const packageOfTasks: typeof packageTasks = packageTasks;

/** @deprecated Use {@link tableToRows}. */
export const rowsOfTable: typeof tableToRows = tableToRows;

/** @deprecated Use {@link filesToTasks}. */
export const tasksOfFiles: typeof filesToTasks = filesToTasks;

/** @deprecated Use {@link rowsToTasks}. */
export const tasksOfRows: typeof rowsToTasks = rowsToTasks;

/** @deprecated Use {@link DEFAULT_TASKS_PER_JOB}. */
export const MOST_PER_JOB: typeof DEFAULT_TASKS_PER_JOB = DEFAULT_TASKS_PER_JOB;

/** @deprecated Use {@link findErrorLine}. */
export const reasonIn: typeof findErrorLine = findErrorLine;

/** @deprecated Use {@link sampleTasks}. */
export const sampleOf: typeof sampleTasks = sampleTasks;

/** @deprecated Use {@link buildTrialPackage}. */
export const trialOf: typeof buildTrialPackage = buildTrialPackage;

/** @deprecated Use {@link readTrialResults}. */
export const readTried: typeof readTrialResults = readTrialResults;

/** @deprecated Use {@link endedWithoutResult}. */
export const isOver: typeof endedWithoutResult = endedWithoutResult;
