import { type Answers, LEFT_OUT_REASONS, withAnswer } from "@quorate/tables/internal";
import type { ReactNode } from "react";
import { count } from "../../../lib/format.ts";
import { Button, Disclosure, Note, Select, Table } from "../../../ui/index.ts";
import styles from "../request.module.css";
import { describeDoubt } from "./doubt-words.ts";
import { describeReport, howRead, listLines } from "./how-read.ts";
import type { Sheet } from "./sheet.ts";

const SHOWN_ROWS = 5;

type SheetRow = { readonly cells: readonly string[]; readonly key: string };

/** A table's first rows, how it was parsed, and questions about anything ambiguous. */
export function SheetView({
  label,
  sheet,
  answers = {},
  isFolded = false,
  onRead,
}: {
  readonly label: string;
  readonly sheet: Sheet;
  /** The user's answers so far. */
  readonly answers?: Answers | undefined;
  /** A mapping below shows the columns and accounts for the rows. */
  readonly isFolded?: boolean;
  readonly onRead: (answers: Answers) => void;
}): ReactNode {
  const { columns, rows, understood, doubts, leftOut, report } = sheet;
  const { kinds, sheets = [] } = understood;
  const read = howRead(sheet);
  const totals = leftOut
    .filter(({ why }) => why === LEFT_OUT_REASONS.total || why === LEFT_OUT_REASONS.remark)
    .map(({ line }) => line);
  const hasAnswers = Object.keys(answers).some((option) => option !== "columns");

  const firstRows = (
    <>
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
      {report === undefined ? undefined : (
        <p>
          {describeReport(report)
            .slice(isFolded ? 1 : 0)
            .join(" ")}
        </p>
      )}
    </>
  );

  return (
    <>
      {sheets.length < 2 ? undefined : (
        <Select
          label="Sheet"
          value={understood.sheet ?? ""}
          onChange={(name) => onRead({ sheet: name })}
          options={sheets.map((name) => ({ id: name, label: name }))}
        />
      )}
      {doubts.map(describeDoubt).map((doubt) => (
        <Note key={`${doubt.option}${doubt.question}`} tone="warn">
          <p>
            {doubt.question} {doubt.text === undefined ? undefined : <code>{doubt.text}</code>}
          </p>
          <div className="row">
            {doubt.readings.map(({ value, meaning }) => (
              <Button key={value} isSmall onPress={() => onRead(withAnswer(answers, doubt, value))}>
                {meaning}
              </Button>
            ))}
          </div>
        </Note>
      ))}
      {isFolded ? undefined : firstRows}
      {read.length + totals.length === 0 && !hasAnswers && !isFolded ? undefined : (
        <Disclosure title={isFolded ? "See the table" : "How it was read"}>
          <div className="stack-tight">
            {isFolded ? firstRows : undefined}
            <ul className="stack-tight">
              {read.map((words) => (
                <li key={words}>{words}</li>
              ))}
            </ul>
            <div className="row">
              {totals.length === 0 ? undefined : (
                <Button
                  isSmall
                  onPress={() => onRead({ ...answers, keepLines: [...(answers.keepLines ?? []), ...totals] })}
                >
                  Count {listLines(totals)} as data
                </Button>
              )}
              {hasAnswers ? (
                <Button isSmall onPress={() => onRead({})}>
                  Answer the questions again
                </Button>
              ) : undefined}
            </div>
          </div>
        </Disclosure>
      )}
    </>
  );
}
