import { Table2 } from "lucide-react";
import type { ReactNode } from "react";
import { count, formatBytes } from "../../../lib/format.ts";
import { Button, Choices, FileDrop, Note, Select } from "../../../ui/index.ts";
import type { Each } from "../draft.ts";
import { FileRow, readFile } from "../file-row.tsx";
import { isNamesake, isTable } from "../files.ts";
import styles from "../request.module.css";
import { SheetView } from "../table/sheet-view.tsx";
import type { StoredDraft } from "../use-draft.ts";
import type { KnownTasks } from "./use-tasks.ts";

const ALL = "all cells";

/** Whether the program runs once, or for each line of a table or each file. */
export default function HowOften({
  stored,
  known,
}: {
  readonly stored: StoredDraft;
  readonly known: KnownTasks;
}): ReactNode {
  const { draft, files, latest, change, changeFiles } = stored;
  const { each = [] } = files;
  const choose = (next: Each | "once"): void => {
    // Files that were dropped already are what it runs for. Which one is the table, only a person knows.
    const all = [...files.data, ...each];
    changeFiles({ ...files, ...(next === "files" ? { data: [], each: all } : { data: all, each: [] }) });
    change({ each: next === "once" ? undefined : next, column: undefined, again: undefined, stdin: "" });
  };
  const take = async (dropped: readonly File[]): Promise<void> => {
    const given = await Promise.all(dropped.map(readFile));
    const { draft, files } = latest();
    const kept = (files.each ?? []).filter((old) => !given.some((file) => isNamesake(file, old)));
    changeFiles({ ...files, each: draft.each === "files" ? [...kept, ...given] : given.slice(0, 1) });
  };
  const [table] = each;
  return (
    <>
      <Choices<Each | "once">
        label="How often does it run?"
        value={draft.each ?? "once"}
        onChange={choose}
        options={[
          { id: "once", title: "Once", note: "With all of your data." },
          { id: "lines", title: "For each line of a table", note: "It gets the cells of the line." },
          { id: "files", title: "For each file", note: "It gets one file at a time." },
        ]}
      />
      {draft.each === "files" || (draft.each === "lines" && table === undefined) ? (
        <FileDrop
          label={draft.each === "files" ? "Drop the files here, all at once" : "Drop the table here, as CSV"}
          button={draft.each === "files" ? "Choose the files" : "Choose the table"}
          isMultiple={draft.each === "files"}
          onFiles={(dropped) => void take(dropped)}
        />
      ) : undefined}
      {draft.each === "lines" && table === undefined && files.data.some(isTable) ? (
        <div className="row">
          <span className="soft">Or take one of your files:</span>
          {files.data.filter(isTable).map((file) => (
            <Button
              key={file.name}
              isSmall
              onPress={() =>
                changeFiles({ ...files, data: files.data.filter((other) => other !== file), each: [file] })
              }
            >
              {file.name}
            </Button>
          ))}
        </div>
      ) : undefined}
      {draft.each === "lines" && table !== undefined ? (
        <FileRow
          file={table}
          note={known.kind === "many" ? count(known.tasks.rows.length, "line") : undefined}
          icon={<Table2 size={18} aria-hidden />}
          onRemove={() => changeFiles({ ...files, data: [...files.data, table], each: [] })}
        />
      ) : undefined}
      {draft.each === "files" && each.length > 0 ? (
        <div className={styles.file}>
          <span className={styles.fileName}>{count(each.length, "file")}</span>
          <span className="soft small numeric">
            {formatBytes(each.reduce((sum, { bytes }) => sum + bytes.length, 0))}
          </span>
          <Button kind="quiet" isSmall onPress={() => changeFiles({ ...files, each: [] })}>
            Take them out
          </Button>
        </div>
      ) : undefined}
      {"sheet" in known && known.sheet !== undefined && table !== undefined ? (
        <SheetView
          label={`Your table ${table.name}`}
          sheet={known.sheet}
          answers={table.reading}
          onRead={(reading) => changeFiles({ ...files, each: [{ ...table, reading }] })}
        />
      ) : undefined}
      {known.kind === "refused" ? (
        <Note tone="bad">
          <p>{known.problem}</p>
        </Note>
      ) : undefined}
      {known.kind === "many" ? (
        <>
          {draft.each === "lines" ? (
            <Select
              label="What the program gets"
              value={draft.column ?? ALL}
              onChange={(column) => change({ column: column === ALL ? undefined : column })}
              options={[
                { id: ALL, label: "All cells of the line, with their names" },
                ...Object.keys(known.tasks.rows[0] ?? {}).map((column) => ({ id: column, label: `Only ${column}` })),
              ]}
            />
          ) : undefined}
          <p className="soft">
            The first run is{" "}
            <code className={styles.command}>
              {[files.program?.name ?? "program", ...known.tasks.args, ...(known.tasks.tasks[0]?.args ?? [])].join(" ")}
            </code>
          </p>
        </>
      ) : undefined}
    </>
  );
}
