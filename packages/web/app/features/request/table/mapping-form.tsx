import { type TableMapping, withDirection } from "@quorate/tables/internal";
import { type ReactNode, useEffect, useState } from "react";
import { useSetting } from "../../../data/settings.ts";
import { count } from "../../../lib/format.ts";
import { DownloadButton } from "../../../parts/result-view.tsx";
import { Button, Checkbox, ErrorNote } from "../../../ui/index.ts";
import type { StoredDraft } from "../use-draft.ts";
import { BallotNotes } from "./ballot-notes.tsx";
import { BallotQuestions } from "./ballot-questions.tsx";
import { ColumnList } from "./column-list.tsx";
import type { EditMapping } from "./column-row.tsx";
import { FirstRows } from "./first-rows.tsx";
import { describeLeftOut, describeRows } from "./how-read.ts";
import styles from "./mapping-form.module.css";
import { MappingNotes } from "./mapping-notes.tsx";
import { MappingProblem } from "./mapping-problem.tsx";
import { isGrid, listFilterValues, nameRole, nameValue, quote } from "./mapping-words.ts";
import { pickQuestions } from "./open-questions.ts";
import { type AnswerProps, QuestionNote } from "./question-note.tsx";
import type { ShownMapping } from "./sheet.ts";
import { SpellingsForm } from "./spellings-form.tsx";

/** How a table's columns and rows are read. It's confirmed once for each set of headings. */
export function MappingForm({
  stored: { draft, change },
  shown,
  isLocked,
}: {
  readonly stored: StoredDraft;
  readonly shown: ShownMapping;
  /** A draw's list can't change once it's locked. */
  readonly isLocked: boolean;
}): ReactNode {
  const { key, formerKey, mapping, view, isAccepted, isSettled, file } = shown;
  const former = useSetting<TableMapping>(`mappings/${formerKey}`);
  const saved = useSetting<TableMapping>(`mappings/${key}`);
  const [isEditing, setEditing] = useState(false);
  const [failure, setFailure] = useState<unknown>();

  const announced = draft.link?.mapping;
  const isNew = saved.isLoaded && former.isLoaded && ![key, formerKey].includes(draft.mapped?.key ?? "");
  const confirmed = announced ?? saved.value ?? former.value;
  useEffect(() => {
    if (isNew) change({ mapped: { key, mapping: confirmed ?? mapping, isAccepted: confirmed !== undefined } });
  }, [isNew, key, confirmed, mapping, change]);

  const edit: EditMapping = (next, { ignored = [], hasDirection = false } = {}) => {
    // Accepting a mapping has answered these for all of its columns.
    const before = isAccepted ? { ignored: mapping.ignore, hasDirection: isGrid(mapping) } : draft.mapped;
    setEditing(true);
    change({
      mapped: {
        key,
        mapping: next,
        isAccepted: false,
        ignored: [...(before?.ignored ?? []), ...ignored],
        hasDirection: before?.hasDirection || hasDirection,
      },
    });
  };
  const accept = (next: TableMapping): void => {
    setEditing(false);
    change({ mapped: { key, mapping: next, isAccepted: true } });
    saved.write(next).catch(setFailure);
  };

  const hasEditor = isEditing || !isAccepted || view.problem !== undefined;
  const answering = { shown, announced, onChange: hasEditor ? edit : accept };
  if (hasEditor) return <Editor key={key} {...answering} onEdit={edit} onAccept={() => accept(mapping)} />;

  return (
    <div className="stack-tight" data-step="mapping">
      <RowAccount view={view} />
      <p className={`soft small ${styles.summary}`}>{describeRoles(shown)}</p>
      <Questions {...answering} />
      <MappingNotes shown={shown} />
      <BallotNotes shown={shown} />
      {shown.candidates !== undefined && <SpellingsForm {...answering} />}
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
      <div className="row">
        <Button isSmall isDisabled={isLocked} onPress={() => setEditing(true)}>
          Change columns and rows
        </Button>
        {isSettled && draft.mapped?.isAccepted && <DownloadButton bytes={file} name="mapping.json" />}
      </div>
    </div>
  );
}

function Editor({
  onEdit,
  onAccept,
  ...answering
}: AnswerProps & { readonly onEdit: EditMapping; readonly onAccept: () => void }): ReactNode {
  const { shown, announced } = answering;
  const { mapping, view, open } = shown;
  const missing = view.open.filter(({ isOptional }) => !isOptional);
  const setDirection = (isReversed: boolean): void =>
    onEdit(withDirection(mapping, isReversed), { hasDirection: true });

  return (
    <section className={styles.editor} aria-label="Columns and rows" data-step="mapping">
      <h3>Check how your table is read</h3>
      {missing.map(({ name, about }) => (
        <p key={name}>
          <strong>Choose a column for “{nameRole(name)}”.</strong> {about}
        </p>
      ))}
      <ColumnList shown={shown} announced={announced} isIncomplete={missing.length > 0} onEdit={onEdit} />
      {pickQuestions(open, "direction").map(({ column }) => (
        <QuestionNote
          key="direction"
          text={
            column === undefined
              ? "Which number did voters give their favorite?"
              : `What did voters enter under ${quote(column)}?`
          }
        >
          <Button isSmall onPress={() => setDirection(false)}>
            {column === undefined ? "The lowest: 1 is best" : "Their favorite"}
          </Button>
          <Button isSmall onPress={() => setDirection(true)}>
            {column === undefined ? "The highest: 1 is worst" : "Their last choice"}
          </Button>
        </QuestionNote>
      ))}
      <Questions {...answering} />
      {missing.length === 0 && <MappingProblem shown={shown} />}
      <FirstRows shown={shown} />
      <RowAccount view={view} />
      {(view.totalLine !== undefined || mapping.endsWithTotal) && (
        <Checkbox
          isSelected={mapping.endsWithTotal === true}
          onChange={(isOn) => onEdit({ ...mapping, endsWithTotal: isOn || undefined })}
        >
          This table always ends in a total
        </Checkbox>
      )}
      <MappingNotes shown={shown} />
      <BallotNotes shown={shown} isEditing />
      {shown.candidates !== undefined && <SpellingsForm {...answering} />}
      {open.length > 0 && <p className="soft small">{`To go on, answer ${count(open.length, "question")} above.`}</p>}
      <Button kind="primary" isDisabled={view.problem !== undefined || open.length > 0} onPress={onAccept}>
        Read it like this
      </Button>
    </section>
  );
}

/** The questions that can be open although the mapping was accepted. */
function Questions(props: AnswerProps): ReactNode {
  const { shown, onChange } = props;
  const { mapping, review, view, open } = shown;
  const unstated = view.columns.filter(
    ({ filter }) => filter !== undefined && filter.public === undefined && pickQuestions(open, "public").length > 0,
  );

  return (
    <>
      {unstated.map((column) => (
        <QuestionNote
          key={column.name}
          text={`Is the filter on ${quote(column.name)} public? That reveals ${listFilterValues(column)} to providers and readers. If you announced it, it is.`}
        >
          <Button isSmall onPress={() => onChange(review.setPublic(mapping, column.name, true))}>
            Make it public
          </Button>
          <Button isSmall onPress={() => onChange(review.setPublic(mapping, column.name, false))}>
            Keep it private
          </Button>
        </QuestionNote>
      ))}
      <BallotQuestions {...props} />
    </>
  );
}

/** The file's rows: those that count, and why the others don't. */
function RowAccount({ view: { rows, counted, leftOut } }: Pick<ShownMapping, "view">): ReactNode {
  const reasons = leftOut.map(({ why, lines, column, value = "" }) => {
    if (column === undefined) return describeLeftOut(why, lines);
    return value === ""
      ? `${count(lines.length, "row")} with nothing under “${column}”. Check that they don't continue the row above.`
      : `${count(lines.length, "row")} with “${nameValue(value)}” under “${column}”.`;
  });

  return (
    <div className={styles.summary} role="status">
      <strong>{describeRows(rows, counted)}</strong>
      {reasons.length > 0 && (
        <ul className="small" aria-label="Rows left out">
          {reasons.map((reason, n) => (
            <li key={leftOut[n]?.lines[0]}>{reason}</li>
          ))}
        </ul>
      )}
    </div>
  );
}

function describeRoles({ view: { columns }, candidates }: ShownMapping): string {
  const roles = new Set(columns.map(({ role }) => role).filter((role) => role !== "ignore"));
  const describe = (role: string): string => {
    const names = columns.flatMap((column) => (column.role === role ? column.name : [])).join(", ");
    return names === role ? names : `${names} → ${nameRole(role, candidates !== undefined)}`;
  };
  return [...roles].map(describe).join(" · ");
}
