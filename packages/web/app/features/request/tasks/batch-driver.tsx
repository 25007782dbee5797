import type { ReactNode } from "react";
import { useSession, useTrust } from "../../../connection/index.ts";
import { type TaskRun, useTaskRuns } from "../../../data/task-runs.ts";
import { usePublishedState } from "../../../lib/drivers.tsx";
import { useRunning } from "./use-running.ts";

/** Works on a batch. */
export function BatchDriver({ id }: { readonly id: string }): ReactNode {
  const run = useTaskRuns(useSession().networkKey).value?.find((each) => each.id === id);
  const trust = useTrust();

  // It goes on at once, with the providers that are trusted by then.
  return run !== undefined && trust.isLoaded ? <Loaded run={run} /> : undefined;
}

function Loaded({ run }: { readonly run: TaskRun }): undefined {
  usePublishedState(run.id, useRunning(run));
}
