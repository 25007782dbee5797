import { FileText } from "lucide-react";
import { type ReactNode, useState } from "react";
import { count } from "../../lib/format.ts";
import { Button, Card, Disclosure, ErrorNote, FileDrop, Note, Select, Table } from "../../ui/index.ts";
import { addFiles, engineNameOf, limitsFor, once } from "./draft.ts";
import { FileRow, readFile } from "./FileRow.tsx";
import styles from "./request.module.css";
import { doubtWords } from "./table/doubtWords.ts";
import { howRead } from "./table/howRead.ts";
import { filesForOwn, type Prepared } from "./table/prepare.ts";
import type { Sheet } from "./table/sheet.ts";
import type { StoredDraft } from "./useDraft.ts";

const SHOWN_ROWS = 5;

/** Takes whatever somebody brings, and shows how it was understood. */
export function DataCard({
  stored,
  prepared,
  children,
}: {
  readonly stored: StoredDraft;
  readonly prepared: Prepared;
  readonly children?: ReactNode;
}): ReactNode {
  const { draft, files, latest, change, changeFiles } = stored;
  const [said, setSaid] = useState<readonly string[]>([]);
  const [failure, setFailure] = useState<unknown>();
  const take = async (dropped: readonly File[]): Promise<void> => {
    setFailure(undefined);
    const given = await Promise.all(dropped.map(readFile));
    const program = given.find(({ name }) => engineNameOf(name) !== undefined);
    const { draft, files } = latest();
    const isReady = draft.source === "ready";
    const lists =
      given.length === 1 && files.data[0]?.name !== "lists.csv" && files.data[0]?.name !== given[0]?.name
        ? [...files.data, ...given]
        : given;
    if (program === undefined && isReady && draft.example?.startsWith("compare@") && lists.length === 2) {
      const { file, columns } = await (await import("./table/sheet.ts")).sideBySide(lists);
      changeFiles({ ...files, data: [file] });
      change({ columns, reading: { header: 1, delimiter: "," } });
      setSaid(["Your two files are now side by side in one table."]);
      return;
    }
    if (program === undefined && (isReady || files.program === undefined)) {
      // One table, by any name: what will read it is chosen next.
      changeFiles({ ...files, data: given.slice(0, 1) });
      change({ columns: isReady ? {} : undefined, reading: undefined });
      setSaid(
        given.length > 1
          ? [
              `Only ${given[0]?.name} is used. Put everything into one table. To compare two files, choose “Compare two lists” first.`,
            ]
          : [],
      );
      return;
    }
    const isNew = program !== undefined && (isReady || draft.source === "example" || files.program === undefined);
    const { readableFiles } = await import("./table/readable.ts");
    const readable = await readableFiles(given);
    const before = isNew ? { ...(await filesForOwn(latest())), program: undefined } : latest().files;
    const added = addFiles(before, readable.files);
    setSaid([...readable.said, ...added.said]);
    changeFiles(added.files);
    const name = added.files.program?.name;
    if (isNew && name !== undefined) {
      change({
        source: "file",
        example: undefined,
        published: undefined,
        columns: undefined,
        reading: undefined,
        limits: limitsFor(name),
        ...once,
      });
      if (isReady || draft.source === "example") change({ args: "", label: "" });
    }
  };
  return (
    <Card title="Your data">
      <div className="stack">
        <FileDrop
          label={
            files.data.length === 0 ? "Drop a spreadsheet here: Excel, OpenDocument or CSV" : "Drop another file here"
          }
          button="Choose a file"
          isMultiple
          onFiles={(dropped) => void take(dropped).catch(setFailure)}
        />
        {failure === undefined ? undefined : <ErrorNote error={failure} />}
        {said.map((words) => (
          <Note key={words}>
            <p>{words}</p>
          </Note>
        ))}
        {files.data.length === 0 ? undefined : (
          <ul className="stack-tight" aria-label="Data files">
            {files.data.map((file, index) => (
              <li key={file.name}>
                <FileRow
                  file={file}
                  note={index === 0 && prepared.sheet ? count(prepared.sheet.rows.length, "line") : undefined}
                  icon={<FileText size={18} aria-hidden />}
                  onRemove={() => {
                    changeFiles({ ...files, data: files.data.filter(({ name }) => name !== file.name) });
                    if (draft.stdin === file.name) change({ stdin: "" });
                  }}
                />
              </li>
            ))}
          </ul>
        )}
        {prepared.problem === undefined ? undefined : (
          <Note tone="bad">
            <p>{prepared.problem}</p>
          </Note>
        )}
        {prepared.sheet === undefined ? undefined : (
          <SheetView
            sheet={prepared.sheet}
            onRead={(option, value) =>
              change({
                reading: { ...draft.reading, [option]: value },
                // Other answers change what the columns are called.
                ...(option !== "decimal" && option !== "dates" && draft.source === "ready" && { columns: {} }),
              })
            }
          />
        )}
        {children}
      </div>
    </Card>
  );
}

type SheetRow = { readonly cells: readonly string[]; readonly key: string };

/** The first lines of a table, how it was read, and what only a person knows. */
function SheetView({
  sheet,
  onRead,
}: {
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
          label="Your table"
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
