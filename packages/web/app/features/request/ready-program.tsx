import type { Program, ProgramColumn } from "@quorate/programs";
import { argumentsOf, markTypedSeed } from "@quorate/programs";
import { neededColumns } from "@quorate/tables";
import { type ReactNode, useEffect } from "react";
import { AddressName } from "../../connection/index.ts";
import { settingTitle } from "../../parts/program-words.ts";
import { Button, Disclosure, Note, Select, TextField } from "../../ui/index.ts";
import { getExampleSettings } from "./fixed-list.ts";
import { LaterNumber } from "./later-number.tsx";
import styles from "./request.module.css";
import { withNextRank } from "./table/ballots.ts";
import type { Prepared } from "./table/prepare.ts";
import type { Terms } from "./terms/use-terms.ts";
import type { StoredDraft } from "./use-draft.ts";
import type { Ready } from "./use-ready.ts";

const NONE = "\u0000";
/** Settings whose defaults suit almost everyone. */
const RARE = new Set(["places", "decimal", "total-line", "lower"]);

/** A ready program: which columns it reads, and its settings. */
export default function ReadyProgram({
  stored,
  ready,
  terms,
  prepared,
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly terms: Terms | undefined;
  readonly prepared: Prepared;
}): ReactNode {
  const { draft, change } = stored;
  const { program, author, settings, isFixed } = ready;
  const { sheet, choice = {} } = prepared;
  const { columns } = draft;
  // Once a table's columns are settled they're stored, and stay as somebody changes them.
  const isNew = sheet?.report !== undefined && Object.keys(choice).some((name) => columns?.[name] === undefined);
  useEffect(() => {
    if (isNew) change({ columns: { ...columns, ...choice } });
  }, [isNew, columns, choice, change]);
  const set = (name: string, value: string): void =>
    change({ args: argumentsOf({ ...settings, [name]: value }).join("\n") });
  const options = program.options.filter(({ comesLater }) => comesLater === undefined);
  const common = options.filter(({ name }) => !RARE.has(name));
  const needed = common.filter(({ otherwise }) => otherwise === undefined);
  const first = needed.length > 0 ? needed : common;
  const rest = options.filter((option) => !first.includes(option));
  const fields = (shown: Program["options"]): ReactNode => (
    <div className="grid-2">
      {shown.map(({ name, about, otherwise }) => (
        <TextField
          key={name}
          label={settingTitle(program.name, name)}
          hint={otherwise === undefined ? about : `${about} If you leave it out: ${otherwise}.`}
          value={settings[name] ?? ""}
          isDisabled={isFixed}
          onChange={(value) => set(name, value)}
        />
      ))}
    </div>
  );

  const renderColumns = (): ReactNode => {
    if (sheet !== undefined)
      return (
        <Columns
          needed={withNextRank(neededColumns(program, settings), choice)}
          chosen={choice}
          all={[...new Set([...sheet.columns, ...Object.values(choice)])].filter(Boolean)}
          kept={sheet.report?.unused ?? []}
          onChange={(name, column) => change({ columns: { ...columns, [name]: column } })}
        />
      );
    if (prepared.files?.data.length) return undefined;
    return <Example stored={stored} program={program} />;
  };

  return (
    <div className="stack">
      <p>{program.about}</p>
      {author === undefined ? undefined : (
        <Note>
          <p>
            {program.title} {program.version} is by <AddressName address={author} />. Nobody else has looked at it, so
            read it below before you rely on it.
          </p>
        </Note>
      )}
      {renderColumns()}
      {first.length === 0 ? undefined : fields(first)}
      {program.options.some(({ comesLater }) => comesLater !== undefined) ? (
        <LaterNumber stored={stored} ready={ready} terms={terms} prepared={prepared} />
      ) : undefined}
      {rest.length === 0 ? undefined : <Disclosure title="More settings">{fields(rest)}</Disclosure>}
    </div>
  );
}

/** What the table has to have, while there is none. */
function Example({ stored, program }: { readonly stored: StoredDraft; readonly program: Program }): ReactNode {
  const { files, change, changeFiles } = stored;
  const { columns, example } = program;
  if (columns.length === 0) return undefined;
  return (
    <div className="stack-tight">
      <h3>Your table needs</h3>
      <ul>
        {columns.map(({ name, about, isOptional }) => (
          <li key={name}>
            <strong>{name}</strong>
            {isOptional ? " (optional)" : ""}: {about}
          </li>
        ))}
      </ul>
      <div className="row">
        <Button
          isSmall
          onPress={() => {
            const bytes = new TextEncoder().encode(example.text);
            changeFiles({ ...files, data: [{ name: example.file, bytes }] });
            change({
              ...getExampleSettings(program, markTypedSeed(program, example.options), bytes),
              columns: {},
              reading: { header: 1 },
            });
          }}
        >
          Try it with an example
        </Button>
      </div>
    </div>
  );
}

/** Which column is which, and which of them leave this browser. */
function Columns({
  needed,
  chosen,
  all,
  kept,
  onChange,
}: {
  readonly needed: readonly ProgramColumn[];
  readonly chosen: Readonly<Record<string, string>>;
  readonly all: readonly string[];
  readonly kept: readonly string[];
  readonly onChange: (name: string, column: string) => void;
}): ReactNode {
  return (
    <div className="stack-tight">
      <div className="grid-2">
        {needed.map(({ name, about, isOptional }) => (
          <Select
            key={name}
            label={/^\d+$/.test(name) ? `Column for choice ${name}` : `Column for “${name}”`}
            hint={about}
            value={chosen[name] ?? NONE}
            onChange={(column) => onChange(name, column === NONE ? "" : column)}
            options={[
              ...(isOptional || chosen[name] === undefined ? [{ id: NONE, label: "None" }] : []),
              ...all.map((column) => ({ id: column, label: column })),
            ]}
          />
        ))}
      </div>
      {kept.length === 0 ? undefined : (
        <p className={`soft small ${styles.kept}`}>Not sent to anybody: {kept.join(", ")}.</p>
      )}
    </div>
  );
}
