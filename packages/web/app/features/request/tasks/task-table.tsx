import type { TaskResult } from "@quorate/core/internal";
import { taskTable } from "@quorate/sdk/internal/tasks";
import { type ReactNode, useMemo } from "react";
import { getCell } from "../../../parts/result.ts";
import { DownloadButton, Printed } from "../../../parts/result-view.tsx";
import { LongTable } from "../../../ui/index.ts";

/** One row for each task and its result. A result too large for a cell is offered as a file. */
export function TaskTable({
  rows,
  results,
  reasons,
}: {
  readonly rows: readonly Readonly<Record<string, string>>[];
  /** Undefined where there are none yet. */
  readonly results: readonly (TaskResult | undefined)[];
  /** Why tasks failed, by their number. */
  readonly reasons: ReadonlyMap<number, string>;
}): ReactNode {
  const { lines, columns, files } = useMemo(() => {
    const table = taskTable(rows, results, reasons);
    const shown = table.lines.map((line, index) => ({ index, line: results[index] ? line : (rows[index] ?? {}) }));
    const used = table.columns.filter((name) => shown.some(({ line }) => Object.hasOwn(line, name)));
    return { ...table, lines: shown, columns: used };
  }, [rows, results, reasons]);
  return (
    <LongTable
      label="Results"
      rows={lines}
      keyOf={({ index }) => String(index)}
      columns={columns.map((column) => ({
        title: column,
        cell: ({ line }: (typeof lines)[number]) => {
          const text = getCell(line, column);
          const file = column === "result" ? files.get(text) : undefined;
          return file === undefined ? <Printed text={text} /> : <DownloadButton bytes={file} name={text} />;
        },
      }))}
      moreLabel={(next, all) => `Show ${next} more of ${all}`}
    />
  );
}
