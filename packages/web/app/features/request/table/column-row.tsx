import {
  createRowFilter,
  matchHeading,
  type Question,
  type ReviewedColumn,
  type TableMapping,
} from "@quorate/tables/internal";
import { type ReactNode, useRef, useState } from "react";
import { count } from "../../../lib/format.ts";
import { Button, Checkbox, TextField } from "../../../ui/index.ts";
import styles from "./mapping-form.module.css";
import { listFilterValues, nameRole, nameValue } from "./mapping-words.ts";
import type { Decided } from "./open-questions.ts";
import type { ShownMapping } from "./sheet.ts";

/** Changes a mapping, which then has to be accepted again. */
export type EditMapping = (mapping: TableMapping, decided?: Omit<Decided, "isAccepted">) => void;

type Unused = Extract<Question, { kind: "unused" }>;

type Props = {
  readonly column: ReviewedColumn;
  readonly shown: ShownMapping;
  readonly onEdit: EditMapping;
};

const SHOWN_VALUES = 4;
/** A filter with more values has a search field. */
const MAX_LISTED = 12;

/** A column with its role, its commonest values and its filter. */
export function ColumnRow({
  announced,
  question,
  onFilter,
  ...props
}: Props & {
  readonly announced: TableMapping | undefined;
  readonly question: Unused | undefined;
  readonly onFilter: () => void;
}): ReactNode {
  const { column, shown, onEdit } = props;
  const { name, role, keep, values } = column;
  const { mapping, review, view } = shown;
  const row = useRef<HTMLLIElement>(null);

  const addFilter = (): void => {
    onEdit(review.setPublic(review.exclude(mapping, name, []), name, false));
    onFilter();
    requestAnimationFrame(() => row.current?.scrollIntoView());
  };
  const removeFilter = (): void => onEdit(review.setFilter(mapping, name, undefined));
  const setRole = (next: string): void =>
    onEdit(next === role ? mapping : review.setRole(mapping, name, next), {
      ignored: next === "ignore" ? [name] : [],
      hasDirection: next === "ranks" || next === "reversed",
    });

  // A link fixes the roles and its own filters. Another filter can still leave out rows, and readers are told.
  const isFilterFixed = Object.entries(announced?.where ?? {}).some(
    ([heading, filter]) => filter.public !== false && matchHeading(heading, review.headings) === name,
  );
  const offered = question && getLikelyRole(question, view);
  const isElection = shown.candidates !== undefined;

  return (
    <li
      ref={row}
      aria-label={name}
      data-used={role !== "ignore" || keep !== undefined}
      data-open={question !== undefined}
    >
      <span className={styles.name}>{name}</span>
      <span className={styles.values}>
        {values.slice(0, SHOWN_VALUES).map(labelValue).join(", ")}
        {values.length > SHOWN_VALUES && ", …"}
      </span>
      <select
        aria-label={`Role of ${name}`}
        value={question === undefined ? role : ""}
        disabled={announced !== undefined && question === undefined}
        onChange={({ target }) => setRole(target.value)}
      >
        {question !== undefined && (
          <option value="" disabled>
            Not decided
          </option>
        )}
        {view.roles.map((one) => (
          <option key={one} value={one}>
            {one === "ignore" && keep !== undefined ? "Filter only" : nameRole(one, isElection)}
          </option>
        ))}
      </select>
      <Button isSmall kind="quiet" isDisabled={isFilterFixed} onPress={keep === undefined ? addFilter : removeFilter}>
        {keep === undefined ? "Filter" : "All rows"}
      </Button>
      {question !== undefined && (
        <div className={styles.answers}>
          <span>{describeUse(question)}</span>
          {offered !== undefined && (
            <Button isSmall onPress={() => setRole(offered)}>
              {`Use as “${nameRole(offered, isElection)}”`}
            </Button>
          )}
          <Button isSmall onPress={() => setRole("ignore")}>
            Ignore
          </Button>
        </div>
      )}
      {keep !== undefined && !isFilterFixed && <Filter {...props} />}
    </li>
  );
}

function getLikelyRole({ couldBe, role }: Unused, { roles, open }: ShownMapping["view"]): string | undefined {
  const lastChoice = roles.findLast((one) => /^\d+$/.test(one));
  const missingName = open.find(({ isOptional, holds }) => !isOptional && holds === "name")?.name;
  return { weight: role, account: role, filter: missingName, voter: "unique", choice: lastChoice }[couldBe];
}

function describeUse({ couldBe }: Unused): string {
  switch (couldBe) {
    case "weight":
      return "Do these numbers matter, such as tickets, weights or amounts?";
    case "filter":
      return "Does this decide which rows count? Then filter by it. If it says whether money goes in or out, give the amounts their signs in the file.";
    case "voter":
      return "Does this say who voted? Without such a column, a second vote counts too.";
    case "account":
      return "Are these the addresses that get paid?";
    case "choice":
      return "This names candidates. Is it one of the choices?";
  }
}

function Filter({ column, shown: { mapping, review }, onEdit }: Props): ReactNode {
  const { name, keep = [], values, filter, isPartial } = column;
  const [search, setSearch] = useState("");
  const judge = createRowFilter({ keep });
  const setKept = (value: string, isKept: boolean): void => {
    const isValue = createRowFilter({ keep: [value] });
    onEdit(review.setFilter(mapping, name, isKept ? [...keep, value] : keep.filter((one) => isValue(one) !== "keep")));
  };

  // Only some of a long column's values are counted, but its filter has them all.
  const all: readonly Value[] = isPartial
    ? [...keep, ...(mapping.where?.[name]?.skip ?? [])].sort().map((value) => ({ value }))
    : values;
  const found = all.filter(({ value }) => value.toLowerCase().includes(search.trim().toLowerCase()));
  const listed = found.slice(0, MAX_LISTED);

  return (
    <div className={styles.filter}>
      <p className="soft">Checked rows count.</p>
      {all.length > MAX_LISTED && <TextField label="Find a value" value={search} onChange={setSearch} />}
      <div className="row">
        {listed.map((each) => (
          <Checkbox
            key={each.value}
            isSelected={judge(each.value) === "keep"}
            onChange={(isOn) => setKept(each.value, isOn)}
          >
            {labelValue(each)}
          </Checkbox>
        ))}
      </div>
      {found.length > listed.length && <p>And {count(found.length - listed.length, "more value")}.</p>}
      <p className="soft">
        {`A public filter is part of the announcement, and reveals ${listFilterValues(column)} to providers and readers. Keep it private if that identifies people.`}
      </p>
      <Checkbox
        isSelected={filter?.public === true}
        onChange={(isPublic) => onEdit(review.setPublic(mapping, name, isPublic))}
      >
        Make this filter public
      </Checkbox>
    </div>
  );
}

type Value = { readonly value: string; readonly count?: number };

function labelValue({ value, count: times }: Value): string {
  return times === undefined ? nameValue(value) : `${nameValue(value)} (${times})`;
}
