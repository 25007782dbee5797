import type { OpenTable, TableReport } from "@quorate/tables/internal";
import type { NamedColumns } from "./columns.ts";
import type { Row } from "./row.ts";
import { MAX_COLUMNS } from "./selection.ts";
import type { ImportSource } from "./source.ts";

/** Accounts for every line of a source: it's the header, in `rows`, blank, or in `leftOut`. Contains no row data. */
export type SourceReport = Omit<TableReport, "format" | "headerLine"> & {
  readonly format: TableReport["format"] | ImportSource["format"];
  /** Absent for JSON and databases. */
  readonly headerLine?: number;
};

/** Accounts for the rows and columns of a source. */
export function createSourceReport(
  { needed, values }: NamedColumns,
  format: ImportSource["format"],
): {
  see(row: Row): void;
  /** Pass the table, if the source is one, after its rows were read. */
  end(table?: OpenTable): SourceReport;
} {
  const columns = new Set<string>();
  const hiddenColumns = new Set<string>();
  const isUsed = (name: string): boolean => needed.has(name) || values.has(name);
  let rows = 0;
  return {
    see(row) {
      rows += 1;
      for (const name of row.values.keys()) if (columns.size < MAX_COLUMNS) columns.add(name);
      if (row.isHidden !== true) for (const name of row.hidden ?? []) hiddenColumns.add(name);
    },
    end: (table) => ({
      format,
      ...table?.known,
      rows,
      used: [...new Set([...needed, ...values])].map((column) => ({ column, as: column })),
      unused: (table?.names ?? [...columns])
        .map((name, n) => name || `Column ${n + 1}`)
        .filter((name) => !isUsed(name)),
      hiddenColumns: [...hiddenColumns].filter((name) => name !== ""),
      leftOut: table?.leftOut ?? [],
      ...(table?.tally ?? { blankLines: 0, keptLines: [], hiddenLines: [] }),
    }),
  };
}
