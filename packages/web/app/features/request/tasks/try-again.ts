import type { MapTask } from "@quorate/sdk";
import { taskTable } from "@quorate/sdk/internal/tasks";
import type { TaskRun } from "../../../data/task-runs.ts";
import type { DraftFile } from "../draft.ts";
import { storeDraft } from "../draft-store.ts";
import type { TaskResults } from "./all-results.ts";
import { restoreBatchForm } from "./form-of-run.ts";

/** Fills in the form with the program and the inputs that it failed for. */
export async function tryAgain(run: TaskRun, all: TaskResults, failed: readonly number[]): Promise<void> {
  await fillForm(run, all, failed, { id: run.id, numbers: failed });
}

/** The same for the inputs that an outdated run has left. Their results get a table of their own. */
export async function requestRest(run: TaskRun, all: TaskResults, left: readonly number[]): Promise<void> {
  await fillForm(run, all, left, undefined);
}

async function fillForm(
  run: TaskRun,
  { work, rows }: TaskResults,
  failed: readonly number[],
  again: TaskRun["again"],
): Promise<void> {
  const { draft, files } = restoreBatchForm(work);
  // A batch that retries part of another has fewer tasks than the table has rows.
  const own = failed.map((number) => work.tasks[run.again?.numbers.indexOf(number) ?? number] as MapTask);
  const table =
    taskTable(
      failed.map((number) => rows[number] ?? {}),
      failed.map(() => undefined),
    ).failed ?? "";
  const each =
    draft.each === "files"
      ? own.flatMap(({ files = {} }) => Object.entries(files).map(([name, bytes]) => ({ name, bytes }) as DraftFile))
      : [{ name: "failed.csv", bytes: new TextEncoder().encode(table), reading: { header: 1, delimiter: "," } }];
  await storeDraft({ draft: { ...draft, again }, files: { ...files, each } });
}
