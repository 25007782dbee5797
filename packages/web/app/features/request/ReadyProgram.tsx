import type { Program, ProgramColumn } from "@quorate/programs";
import { argumentsOf, markTypedSeed } from "@quorate/programs";
import { matchColumns, sentColumns } from "@quorate/tables";
import { type ReactNode, useEffect } from "react";
import { AddressName } from "../../connection/index.ts";
import { settingTitle } from "../../parts/programWords.ts";
import { Button, Disclosure, Note, Select, TextField } from "../../ui/index.ts";
import { settingsOfExample } from "./fixedList.ts";
import { LaterNumber } from "./LaterNumber.tsx";
import styles from "./request.module.css";
import { ranksIn, withNextRank } from "./table/ballots.ts";
import type { Prepared } from "./table/prepare.ts";
import type { StoredDraft } from "./useDraft.ts";
import type { Ready } from "./useReady.ts";

const NONE = "\u0000";
/** Settings that are right as they are, but for a few. */
const RARE = new Set(["places", "decimal", "total-line", "lower"]);

/** A ready program: which columns it reads, and its settings. */
export default function ReadyProgram({
  stored,
  ready,
  prepared,
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly prepared: Prepared;
}): ReactNode {
  const { draft, change } = stored;
  const { program, author, settings, isFixed } = ready;
  const { sheet } = prepared;
  const { columns } = draft;
  // A table that has just come: its columns are looked for once, and stay as somebody changes them.
  const isNew = sheet !== undefined && (columns === undefined || Object.keys(columns).length === 0);
  useEffect(() => {
    if (isNew) change({ columns: matchColumns(program.columns, sheet, ranksIn(program.columns, sheet.columns)) });
  }, [isNew, program, sheet, change]);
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
      {sheet === undefined ? (
        <Example stored={stored} program={program} />
      ) : (
        <Columns
          needed={withNextRank(program.columns, columns ?? {})}
          chosen={columns ?? {}}
          all={sheet.columns}
          sent={sentColumns(sheet, columns ?? {}, draft.args).map(([, column]) => column)}
          onChange={(next) => change({ columns: next })}
        />
      )}
      {first.length === 0 ? undefined : fields(first)}
      {program.options.some(({ comesLater }) => comesLater !== undefined) ? (
        <LaterNumber stored={stored} ready={ready} prepared={prepared} />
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
              ...settingsOfExample(program, markTypedSeed(program, example.options), bytes),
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
  sent,
  onChange,
}: {
  readonly needed: readonly ProgramColumn[];
  readonly chosen: Readonly<Record<string, string>>;
  readonly all: readonly string[];
  readonly sent: readonly string[];
  readonly onChange: (chosen: Readonly<Record<string, string>>) => void;
}): ReactNode {
  const kept = all.filter((column) => !sent.includes(column));
  return (
    <div className="stack-tight">
      <div className="grid-2">
        {needed.map(({ name, about, isOptional }) => (
          <Select
            key={name}
            label={/^\d+$/.test(name) ? `Column for choice ${name}` : `Column for “${name}”`}
            hint={about}
            value={chosen[name] ?? NONE}
            onChange={(column) => {
              const { [name]: _, ...others } = chosen;
              onChange(column === NONE ? others : { ...others, [name]: column });
            }}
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
