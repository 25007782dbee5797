import type { ReviewedColumn, TableMapping } from "@quorate/tables/internal";
import { type ReactNode, useState } from "react";
import { count } from "../../../lib/format.ts";
import { Button } from "../../../ui/index.ts";
import { ColumnRow, type EditMapping } from "./column-row.tsx";
import styles from "./mapping-form.module.css";
import { pickQuestions } from "./open-questions.ts";
import type { ShownMapping } from "./sheet.ts";

/** More questions than this can be answered at once. */
const MAX_SINGLE = 3;

/** A table's columns. Only those that are unused and raise no question are folded away. */
export function ColumnList({
  shown,
  announced,
  isIncomplete,
  onEdit,
}: {
  readonly shown: ShownMapping;
  /** The mapping of the form's link. */
  readonly announced: TableMapping | undefined;
  /** The program needs a column that no role gives it. */
  readonly isIncomplete: boolean;
  readonly onEdit: EditMapping;
}): ReactNode {
  const { mapping, view, open } = shown;
  const questions = pickQuestions(open, "unused");
  const asked = questions.map(({ column }) => column);
  const [isUnfolded, setUnfolded] = useState(isIncomplete);

  // A column keeps its place while it's edited, and stays in view once it's answered.
  const [first] = useState(() => new Set(view.columns.filter(isUsed).map(({ name }) => name)));
  const [seen, setSeen] = useState(asked);
  if (asked.some((name) => !seen.includes(name))) setSeen([...seen, ...asked]);

  const sorted = view.columns.toSorted((a, b) => Number(first.has(b.name)) - Number(first.has(a.name)));
  const main = sorted.filter((column) => first.has(column.name) || seen.includes(column.name) || isUsed(column));
  const others = sorted.filter((column) => !main.includes(column));

  return (
    <>
      {questions.filter(({ role }) => role === "amount").length > 1 && (
        <p>
          <strong>Which column has the amounts?</strong> Without one, only the rows are counted.
        </p>
      )}
      <ul className={styles.columns} aria-label="Columns">
        {(isUnfolded ? sorted : main).map((column) => (
          <ColumnRow
            key={column.name}
            column={column}
            shown={shown}
            announced={announced}
            question={questions.find((question) => question.column === column.name)}
            onEdit={onEdit}
            onFilter={() => setUnfolded(isIncomplete)}
          />
        ))}
      </ul>
      {asked.length > MAX_SINGLE && (
        <Button isSmall onPress={() => onEdit(mapping, { ignored: asked })}>
          {`Ignore the ${count(asked.length, "undecided column")}`}
        </Button>
      )}
      {others.length > 0 && (
        <>
          <Button isSmall aria-expanded={isUnfolded} onPress={() => setUnfolded(!isUnfolded)}>
            {isUnfolded ? "Hide the ignored columns" : `Show ${count(others.length, "ignored column")}`}
          </Button>
          <p className="soft small">
            Only their headings leave this browser. Filter by one to leave out rows, such as tests or cancellations.
          </p>
        </>
      )}
    </>
  );
}

function isUsed({ role, keep }: ReviewedColumn): boolean {
  return role !== "ignore" || keep !== undefined;
}
