import { type ReactNode, useState } from "react";
import { Button } from "./button.tsx";
import { type Column, Table } from "./table.tsx";

/** Rows shown at first, and added by each press. */
const STEP = 20;

/** A table that shows more rows on request. */
export function LongTable<Row>({
  moreLabel,
  rows,
  ...table
}: {
  /** The table's accessible name. */
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string;
  /** Builds the button's label from the number of rows to add and the total. */
  readonly moreLabel: (next: number, all: number) => string;
}): ReactNode {
  const [shown, setShown] = useState(STEP);
  return (
    <div className="stack">
      <Table {...table} rows={rows.slice(0, shown)} />
      {rows.length > shown ? (
        <div>
          <Button isSmall onPress={() => setShown(shown + STEP)}>
            {moreLabel(Math.min(STEP, rows.length - shown), rows.length)}
          </Button>
        </div>
      ) : undefined}
    </div>
  );
}
