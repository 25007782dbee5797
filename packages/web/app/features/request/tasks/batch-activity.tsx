import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { useIsConfirmed } from "../../../data/purchases.ts";
import { countJobs, isComplete, type TaskRun, useTaskRuns } from "../../../data/task-runs.ts";
import { useIsLocked } from "../../../data/use-lock.ts";
import { useBackgroundDriver } from "../../../lib/drivers.tsx";
import type { Word } from "../../../parts/verdicts.ts";
import { routes } from "../../../routes.ts";
import { ActivityLink } from "../../../shell/activity.tsx";
import { BatchDriver } from "./batch-driver.tsx";

/** A batch in the header. In the tab that pays for it, this keeps it going on every page. */
export default function BatchActivity({ id }: { readonly id: string }): ReactNode {
  const run = useTaskRuns(useSession().networkKey).value?.find((each) => each.id === id);

  const isConfirmed = useIsConfirmed(id);
  const isBusy = useIsLocked(`tasks/${id}`) || isConfirmed;
  useBackgroundDriver(id, isConfirmed, BatchDriver);

  return run && <ActivityLink href={routes.tasks(id)} label={run.label} {...describe(run, isBusy)} />;
}

function describe(run: TaskRun, isBusy: boolean): Word {
  if (isBusy) return { text: "In progress", tone: "info" };
  if (isComplete(run)) return { text: "Finished", tone: "good" };
  return { text: countJobs(run).paid === 0 ? "Not paid yet" : "Paused", tone: "warn" };
}
