import { taskTable } from "@quorate/sdk/internal/tasks";
import { type ReactNode, useMemo, useState } from "react";
import { navigate } from "wouter/use-hash-location";
import type { TaskRun } from "../../../data/task-runs.ts";
import { count } from "../../../lib/format.ts";
import { saveBytes } from "../../../lib/save.ts";
import { EvictionNote } from "../../../parts/eviction-note.tsx";
import { SheetButtons } from "../../../parts/result-view.tsx";
import { routes } from "../../../routes.ts";
import { Button, Card, ErrorNote, Note } from "../../../ui/index.ts";
import type { TaskResults } from "./all-results.ts";
import { TaskTable } from "./task-table.tsx";
import { requestRest, tryAgain } from "./try-again.ts";

/** The limit of a spreadsheet cell. */
const LONGEST_CELL = 32_000;

/** One table of all results, and what to do about those that are missing. */
export function ResultsCard({
  run,
  all,
  isOutdated,
}: {
  readonly run: TaskRun;
  readonly all: TaskResults;
  readonly isOutdated: boolean;
}): ReactNode {
  const { rows, results, reasons } = all;
  const [failure, setFailure] = useState<unknown>();
  const failed = results.flatMap((result, number) => (result?.kind === "failed" ? [number] : []));
  const left = isOutdated ? [...results.keys()].filter((number) => results[number] === undefined) : [];
  const isDone = !results.includes(undefined);
  const { columns, lines, files } = useMemo(
    () => taskTable(rows, results, reasons, LONGEST_CELL),
    [rows, results, reasons],
  );
  const saveFiles = async (): Promise<void> => {
    const { zipSync } = await import("fflate");
    saveBytes("results.zip", zipSync(Object.fromEntries(files)));
  };
  return (
    <Card
      title="Results"
      aside={
        results.some((result) => result !== undefined) ? (
          <span className="row">
            <SheetButtons table={{ columns, rows: lines }} name="results" />
            {files.size === 0 ? undefined : (
              <Button isSmall onPress={() => void saveFiles().catch(setFailure)}>
                Download {count(files.size, "file")}
              </Button>
            )}
          </span>
        ) : undefined
      }
    >
      <div className="stack">
        {failed.length === 0 || !isDone ? undefined : (
          <Note tone="warn">
            <p>
              <strong>The program failed for {count(failed.length, "input")}.</strong> The table says why. Fix the
              program or the inputs, and run these again.
            </p>
            <Button
              isSmall
              onPress={() => {
                tryAgain(run, all, failed).then(() => navigate(routes.request.slice(1)), setFailure);
              }}
            >
              Run these again
            </Button>
          </Note>
        )}
        {left.length === 0 ? undefined : (
          <div className="row">
            <Button
              isSmall
              onPress={() => {
                requestRest(run, all, left).then(() => navigate(routes.request.slice(1)), setFailure);
              }}
            >
              Make a new request for the rest
            </Button>
          </div>
        )}
        {failure === undefined ? undefined : <ErrorNote error={failure} />}
        {isDone ? <EvictionNote /> : undefined}
        <TaskTable rows={rows} results={results} reasons={reasons} />
      </div>
    </Card>
  );
}
