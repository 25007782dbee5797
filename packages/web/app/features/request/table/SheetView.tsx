import type { ReactNode } from "react";
import { count } from "../../../lib/format.ts";
import { Button, Disclosure, Note, Select, Table } from "../../../ui/index.ts";
import styles from "../request.module.css";
import { doubtWords } from "./doubtWords.ts";
import { howRead } from "./howRead.ts";
import type { Sheet } from "./sheet.ts";

const SHOWN_ROWS = 5;

type SheetRow = { readonly cells: readonly string[]; readonly key: string };

/** The first lines of a table, how it was read, and what only a person knows. */
export function SheetView({
  label,
  sheet,
  onRead,
}: {
  readonly label: string;
  readonly sheet: Sheet;
  readonly onRead: (option: string, value: string | number) => void;
}): ReactNode {
  const { columns, rows, understood, doubts, leftOut } = sheet;
  const { kinds, sheets = [] } = understood;
  const read = howRead(sheet);
  const skipped = leftOut.filter(({ line }) => line > understood.headerLine).map(({ line }) => line);
  return (
    <>
      {sheets.length < 2 ? undefined : (
        <Select
          label="Sheet"
          value={understood.sheet ?? ""}
          onChange={(name) => onRead("sheet", name)}
          options={sheets.map((name) => ({ id: name, label: name }))}
        />
      )}
      {doubts.map(doubtWords).map(({ option, question, text, readings }) => (
        <Note key={`${option}${question}`} tone="warn">
          <p>
            {question} {text === undefined ? undefined : <code>{text}</code>}
          </p>
          <div className="row">
            {readings.map(({ value, meaning }) => (
              <Button key={value} isSmall onPress={() => onRead(option, value)}>
                {meaning}
              </Button>
            ))}
          </div>
        </Note>
      ))}
      <div className={styles.sheet}>
        <Table
          isWide
          label={label}
          rows={rows.slice(0, SHOWN_ROWS).map((cells, index) => ({ cells, key: String(index) }))}
          keyOf={({ key }) => key}
          columns={columns.map((title, place) => ({
            title,
            isNumber: kinds[place]?.kind === "number",
            cell: ({ cells }: SheetRow) => cells[place],
          }))}
        />
      </div>
      {rows.length <= SHOWN_ROWS ? undefined : (
        <p className="soft small">And {count(rows.length - SHOWN_ROWS, "more row")}.</p>
      )}
      {skipped.length === 0 ? undefined : (
        <Note>
          <p>
            Left out as totals or remarks: {skipped.length === 1 ? "line" : "lines"} {skipped.join(", ")}. If one is
            real data, rename its first cell.
          </p>
        </Note>
      )}
      {read.length + leftOut.length === 0 ? undefined : (
        <Disclosure title="How it was read">
          <ul className="stack-tight">
            {read.map((words) => (
              <li key={words}>{words}</li>
            ))}
            {leftOut.map(({ line, why }) => (
              <li key={line}>
                Line {line} was left out: {why}
              </li>
            ))}
          </ul>
        </Disclosure>
      )}
    </>
  );
}
