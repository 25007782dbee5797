import type { ReactNode } from "react";
import styles from "./table.module.css";

/** A column of a table. */
export type Column<Row> = {
  readonly title: string;
  readonly cell: (row: Row) => ReactNode;
  /** Right-aligns the column. */
  readonly isNumber?: boolean;
};

/** A data table. On a phone each row becomes a list, unless the table is wide, in which case it scrolls. */
export function Table<Row>({
  label,
  columns,
  rows,
  keyOf,
  isWide = false,
}: {
  /** The table's accessible name. */
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string;
  /** Keeps the columns on a phone, for rows that people compare. */
  readonly isWide?: boolean;
}): ReactNode {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard
    <section className={styles.scroll} aria-label={label} tabIndex={0}>
      <table className={isWide ? `${styles.table} ${styles.wide}` : `${styles.table} ${styles.folding}`}>
        <thead>
          <tr>
            {columns.map(({ title, isNumber }) => (
              <th key={title} scope="col" className={isNumber ? styles.end : undefined}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf(row)}>
              {columns.map(({ title, cell, isNumber }) => (
                <td key={title} data-label={title} className={isNumber ? styles.end : undefined}>
                  <div>{cell(row)}</div>
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
