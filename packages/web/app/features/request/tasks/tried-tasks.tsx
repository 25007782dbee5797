import { findErrorLine } from "@quorate/sdk/internal";
import type { Tasks, TriedTask } from "@quorate/sdk/internal/tasks";
import { type ReactNode, useMemo } from "react";
import { Note } from "../../../ui/index.ts";
import styles from "../request.module.css";
import { TaskTable } from "./task-table.tsx";

/** The results of the tasks that were previewed in this browser. */
export default function TriedTasks({
  tasks,
  tried,
}: {
  readonly tasks: Tasks;
  readonly tried: readonly TriedTask[];
}): ReactNode {
  const table = useMemo(
    () => ({
      rows: tried.map(({ number }) => tasks.rows[number] ?? {}),
      results: tried.map(({ result }) => result),
      reasons: new Map(tried.map(({ said }, index) => [index, findErrorLine(said)])),
    }),
    [tasks, tried],
  );
  const failed = tried.find(({ result }) => result.kind === "failed");
  return (
    <div className="stack">
      {failed === undefined ? (
        <Note tone="good">
          <p>
            <strong>It runs.</strong> Providers use the same engine, so every honest one gets exactly these results.
          </p>
        </Note>
      ) : (
        <>
          <Note tone="bad">
            <p>
              <strong>The program fails for {Object.values(tasks.rows[failed.number] ?? {}).join(", ")}.</strong> If you
              send it like this, you pay for the failure too.
            </p>
            {failed.result.kind === "failed" && failed.result.cause === "Trap" ? (
              <p>This browser couldn't confirm that it fails elsewhere. Try it on the command line.</p>
            ) : undefined}
          </Note>
          <section className={styles.source} aria-label="What the program said">
            <pre>{failed.said || "It said nothing."}</pre>
          </section>
        </>
      )}
      <TaskTable {...table} />
    </div>
  );
}
