import { createRowFilter, type ReviewedColumn, type TableMapping } from "@quorate/tables";
import { type ReactNode, useEffect, useState } from "react";
import { useSetting } from "../../../data/settings.ts";
import { DownloadButton } from "../../../parts/result-view.tsx";
import { Button, Checkbox, ErrorNote, Note } from "../../../ui/index.ts";
import type { StoredDraft } from "../use-draft.ts";
import styles from "./mapping-form.module.css";
import type { ShownMapping } from "./sheet.ts";

const SHOWN_VALUES = 4;
/** A column with more values isn't offered as a filter. */
const MAX_FILTER_VALUES = 60;

/** Every column of a table with its role and commonest values. It's confirmed once for each set of headings. */
export function MappingForm({
  stored: { draft, change },
  shown: { key, mapping, review, view, isSettled, file },
  isLocked,
}: {
  readonly stored: StoredDraft;
  readonly shown: ShownMapping;
  /** A draw's list can't change once it's locked. */
  readonly isLocked: boolean;
}): ReactNode {
  const saved = useSetting<TableMapping>(`mappings/${key}`);
  const [isEditing, setEditing] = useState(false);
  const [failure, setFailure] = useState<unknown>();

  const isNew = saved.isLoaded && draft.mapped?.key !== key;
  useEffect(() => {
    if (isNew) change({ mapped: { key, mapping: saved.value ?? mapping, isAccepted: saved.value !== undefined } });
  }, [isNew, key, saved.value, mapping, change]);

  const edit = (next: TableMapping): void => {
    setEditing(true);
    change({ mapped: { key, mapping: next, isAccepted: false } });
  };
  const accept = (): void => {
    setEditing(false);
    change({ mapped: { key, mapping, isAccepted: true } });
    saved.write(mapping).catch(setFailure);
  };

  const counted = `${view.counted} of ${view.rows} rows count.`;
  if (isSettled && !isEditing) {
    const used = view.columns.filter(({ role, keep }) => role !== "ignore" || keep !== undefined);
    return (
      <div className="stack-tight">
        <p className={styles.summary}>
          {counted} {used.map(describeColumn).join(" · ")}
        </p>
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

  const isIncomplete = view.open.some(({ isOptional }) => !isOptional);
  return (
    <section className="stack-tight" aria-label="Columns and rows" data-step="mapping">
      <h3>Check how your table is read</h3>
      <p className="soft small">
        The cells of ignored columns stay in this browser. Their headings go into the job, so that readers see what was
        left out.
      </p>
      <ul className={styles.columns}>
        {view.columns.map((column) => (
          <ColumnRow
            key={column.name}
            column={column}
            roles={view.roles}
            onRole={(role) => edit(review.setRole(mapping, column.name, role))}
            onFilter={(keep) => edit(review.setFilter(mapping, column.name, keep))}
          />
        ))}
      </ul>
      <div className={`stack-tight ${styles.footer}`}>
        {view.open.map(({ name, about, isOptional }) => (
          <p key={name} className={isOptional ? "soft small" : undefined}>
            {isOptional
              ? `No column is “${nameRole(name)}”, which is optional.`
              : `Choose a column for “${nameRole(name)}”.`}{" "}
            {about}
          </p>
        ))}
        {view.problem === undefined || isIncomplete ? undefined : <Note tone="bad">{view.problem}</Note>}
        <div className="row">
          <Button kind="primary" isDisabled={view.problem !== undefined} onPress={accept}>
            Read it like this
          </Button>
          <strong role="status">{counted}</strong>
        </div>
      </div>
    </section>
  );
}

function ColumnRow({
  column: { name, role, keep, values, isPartial },
  roles,
  onRole,
  onFilter,
}: {
  readonly column: ReviewedColumn;
  readonly roles: readonly string[];
  readonly onRole: (role: string) => void;
  readonly onFilter: (keep: readonly string[] | undefined) => void;
}): ReactNode {
  const all = values.map(({ value }) => value);
  const labels = values.map(({ value, count }) => `${nameValue(value)} (${count})`);
  const rest = `${values.length - SHOWN_VALUES}${isPartial ? "+" : ""}`;
  const isAmong = (list: readonly string[], value: string): boolean =>
    createRowFilter({ keep: list })(value) === "keep";

  return (
    <li aria-label={name} data-used={role !== "ignore" || keep !== undefined}>
      <span className={styles.name}>{name}</span>
      <select aria-label={`Role of ${name}`} value={role} onChange={({ target }) => onRole(target.value)}>
        {roles.map((one) => (
          <option key={one} value={one}>
            {one === "ignore" && keep !== undefined ? "Filter only" : nameRole(one)}
          </option>
        ))}
      </select>
      <div className={styles.values}>
        {keep === undefined
          ? [...labels.slice(0, SHOWN_VALUES), ...(values.length > SHOWN_VALUES ? [`and ${rest} more`] : [])].join(", ")
          : all.map((value, n) => (
              <Checkbox
                key={value}
                isSelected={isAmong(keep, value)}
                onChange={(isOn) => onFilter(isOn ? [...keep, value] : keep.filter((one) => !isAmong([value], one)))}
              >
                {labels[n]}
              </Checkbox>
            ))}
      </div>
      {keep === undefined && values.length > MAX_FILTER_VALUES ? undefined : (
        <Button isSmall kind="quiet" onPress={() => onFilter(keep === undefined ? all : undefined)}>
          {keep === undefined ? "Filter" : "All rows"}
        </Button>
      )}
    </li>
  );
}

function describeColumn({ name, role, keep }: ReviewedColumn): string {
  const use = role === "ignore" || role === name ? name : `${name} → ${nameRole(role)}`;
  return keep === undefined ? use : `${use} = ${keep.map(nameValue).join(", ")}`;
}

function nameValue(value: string): string {
  return value.length > 40 ? `${value.slice(0, 39)}…` : value || "Empty cell";
}

function nameRole(role: string): string {
  if (/^\d+$/.test(role)) return `Choice ${role}`;
  if (role.startsWith("+")) return `Joined to ${role.slice(1)}`;

  const names = new Map([
    ["ignore", "Ignored"],
    ["unique", "No value twice"],
    ["ranks", "Candidate, 1 is best"],
    ["reversed", "Candidate, 1 is worst"],
    ["list", "Whole ballot"],
  ]);
  return names.get(role) ?? role;
}
