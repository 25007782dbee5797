import type { ReviewedColumn, TableMapping } from "@quorate/tables/internal";
import { type ReactNode, useEffect, useState } from "react";
import { useSetting } from "../../../data/settings.ts";
import { count } from "../../../lib/format.ts";
import { DownloadButton } from "../../../parts/result-view.tsx";
import { Button, Checkbox, ErrorNote, Note } from "../../../ui/index.ts";
import type { StoredDraft } from "../use-draft.ts";
import { BallotNotes } from "./ballot-notes.tsx";
import { ColumnRow } from "./column-row.tsx";
import { describeLeftOut, describeRows } from "./how-read.ts";
import styles from "./mapping-form.module.css";
import { MappingNotes } from "./mapping-notes.tsx";
import { nameRole, nameValue } from "./mapping-words.ts";
import type { ShownMapping } from "./sheet.ts";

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
  const { key, formerKey, mapping, stated, view, isSettled, file } = shown;
  const former = useSetting<TableMapping>(`mappings/${formerKey}`);
  const saved = useSetting<TableMapping>(`mappings/${key}`);
  const [isEditing, setEditing] = useState(false);
  const [failure, setFailure] = useState<unknown>();

  const isNew = saved.isLoaded && former.isLoaded && ![key, formerKey].includes(draft.mapped?.key ?? "");
  const confirmed = draft.link?.mapping ?? saved.value ?? former.value;
  useEffect(() => {
    if (isNew) change({ mapped: { key, mapping: confirmed ?? mapping, isAccepted: confirmed !== undefined } });
  }, [isNew, key, confirmed, mapping, change]);

  const edit = (next: TableMapping): void => {
    setEditing(true);
    change({ mapped: { key, mapping: next, isAccepted: false } });
  };
  const accept = (): void => {
    setEditing(false);
    change({ mapped: { key, mapping: stated, isAccepted: true } });
    saved.write(stated).catch(setFailure);
  };

  if (isSettled && !isEditing) {
    return (
      <div className="stack-tight">
        <RowAccount view={view} />
        <p className={`soft small ${styles.summary}`}>{describeRoles(shown)}</p>
        <MappingNotes shown={shown} />
        <BallotNotes shown={shown} />
        {failure === undefined ? undefined : <ErrorNote error={failure} />}
        <div className="row">
          <Button isSmall isDisabled={isLocked} onPress={() => setEditing(true)}>
            Change columns and rows
          </Button>
          {draft.mapped?.isAccepted ? <DownloadButton bytes={file} name="mapping.json" /> : undefined}
        </div>
      </div>
    );
  }

  return <Editor key={key} shown={shown} onEdit={edit} onAccept={accept} />;
}

function Editor({
  shown,
  onEdit,
  onAccept,
}: {
  readonly shown: ShownMapping;
  readonly onEdit: (mapping: TableMapping) => void;
  readonly onAccept: () => void;
}): ReactNode {
  const { mapping, view } = shown;
  const missing = view.open.filter(({ isOptional }) => !isOptional);
  const [isUnfolded, setUnfolded] = useState(missing.length > 0);

  // A column keeps its place while it's edited.
  const [first] = useState(() => new Set(view.columns.filter(isUsed).map(({ name }) => name)));
  const getRank = ({ name, values, isPrivate }: ReviewedColumn): number => {
    if (first.has(name)) return 0;
    return values.length > 1 && !isPrivate ? 1 : 2;
  };
  const sorted = view.columns.toSorted((a, b) => getRank(a) - getRank(b));
  const main = sorted.filter((column) => first.has(column.name) || isUsed(column));
  const others = sorted.length - main.length;

  return (
    <section className={styles.editor} aria-label="Columns and rows" data-step="mapping">
      <h3>Check how your table is read</h3>
      {missing.map(({ name, about }) => (
        <p key={name}>
          <strong>Choose a column for “{nameRole(name)}”.</strong> {about}
        </p>
      ))}
      <ul className={styles.columns} aria-label="Columns">
        {(isUnfolded ? sorted : main).map((column) => (
          <ColumnRow
            key={column.name}
            column={column}
            shown={shown}
            onEdit={onEdit}
            onFilter={() => setUnfolded(missing.length > 0)}
          />
        ))}
      </ul>
      {others > 0 && (
        <>
          <Button isSmall aria-expanded={isUnfolded} onPress={() => setUnfolded(!isUnfolded)}>
            {isUnfolded ? "Hide the ignored columns" : `Show ${count(others, "ignored column")}`}
          </Button>
          <p className="soft small">
            Only their headings leave this browser. Filter by one to leave out rows, such as tests or cancellations.
          </p>
        </>
      )}
      {view.problem === undefined || missing.length > 0 ? undefined : <Note tone="bad">{view.problem}</Note>}
      <RowAccount view={view} />
      {(view.totalLine !== undefined || mapping.endsWithTotal) && (
        <Checkbox
          isSelected={mapping.endsWithTotal === true}
          onChange={(isOn) => onEdit({ ...mapping, endsWithTotal: isOn || undefined })}
        >
          This table always ends in a total
        </Checkbox>
      )}
      <MappingNotes shown={shown} isEditing />
      <BallotNotes shown={shown} isEditing />
      <Button kind="primary" isDisabled={view.problem !== undefined} onPress={onAccept}>
        Read it like this
      </Button>
    </section>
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

function isUsed({ role, keep }: ReviewedColumn): boolean {
  return role !== "ignore" || keep !== undefined;
}

function describeRoles({ view: { columns }, candidates }: ShownMapping): string {
  const roles = new Set(columns.map(({ role }) => role).filter((role) => role !== "ignore"));
  const describe = (role: string): string => {
    const names = columns.flatMap((column) => (column.role === role ? column.name : [])).join(", ");
    return names === role ? names : `${names} → ${nameRole(role, candidates !== undefined)}`;
  };
  return [...roles].map(describe).join(" · ");
}
