import { FileText } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { count } from "../../lib/format.ts";
import { Card, ErrorNote, FileDrop, Note } from "../../ui/index.ts";
import { type DraftFile, once } from "./draft.ts";
import { FileRow, readFile } from "./file-row.tsx";
import { addFiles, getEngineName } from "./files.ts";
import { getDefaultLimits } from "./limits.ts";
import { getCustomProgramFiles, type Prepared } from "./table/prepare.ts";
import type { Sheet } from "./table/sheet.ts";
import type { StoredDraft } from "./use-draft.ts";

const SheetView = lazy(async () => ({ default: (await import("./table/sheet-view.tsx")).SheetView }));
const OwnTables = lazy(() => import("./table/own-tables.tsx"));
const TypedNames = lazy(() => import("./typed-names.tsx"));

/** Accepts dropped files, and shows how each table was read. */
export function DataCard({
  stored,
  prepared,
  isLocked,
}: {
  readonly stored: StoredDraft;
  readonly prepared: Prepared;
  /** A draw's list is locked. */
  readonly isLocked: boolean;
}): ReactNode {
  const { draft, files, latest, change, changeFiles } = stored;
  const [notices, setNotices] = useState<readonly string[]>([]);
  const [failure, setFailure] = useState<unknown>();
  const [pair, setPair] = useState<{
    readonly lists: readonly DraftFile[];
    readonly place: number;
    readonly sheet: Sheet;
  }>();
  const join = async (lists: readonly DraftFile[]): Promise<void> => {
    const joined = await (await import("./table/sheet.ts")).sideBySide(lists);
    const { describeReport } = await import("./table/how-read.ts");
    setPair("sheet" in joined ? { lists, ...joined } : undefined);
    if ("sheet" in joined) return;
    changeFiles({ ...latest().files, data: [joined.file] });
    change({ columns: joined.columns, reading: { header: 1, delimiter: "," } });
    setNotices([
      "Your two files are now side by side in one table.",
      ...joined.reports.map((report, n) => `${lists[n]?.name}: ${describeReport(report).join(" ")}`),
    ]);
  };
  const take = async (dropped: readonly File[]): Promise<void> => {
    setFailure(undefined);
    setPair(undefined);
    const given = await Promise.all(dropped.map(readFile));
    const program = given.find(({ name }) => getEngineName(name) !== undefined);
    const { draft, files } = latest();
    const isReady = draft.source === "ready";
    const lists =
      given.length === 1 && files.data[0]?.name !== "lists.csv" && files.data[0]?.name !== given[0]?.name
        ? [...files.data.map((file) => ({ ...file, reading: draft.reading })), ...given]
        : given;
    if (program === undefined && isReady && draft.example?.startsWith("compare@") && lists.length === 2)
      return join(lists);
    if (program === undefined && (isReady || files.program === undefined)) {
      // One table, by any name: what will read it is chosen next.
      changeFiles({ ...files, data: given.slice(0, 1) });
      change({ columns: isReady ? {} : undefined, reading: draft.link?.reading, typedNames: undefined });
      setNotices(
        given.length > 1
          ? [
              `Only ${given[0]?.name} is used. Put everything into one table. To compare two files, choose “Compare two lists” first.`,
            ]
          : [],
      );
      return;
    }
    const isNew = program !== undefined && (isReady || draft.source === "example" || files.program === undefined);
    const { readableFile } = await import("./table/readable.ts");
    const isWritten = !isNew && draft.source === "editor";
    const readable = await Promise.all(given.map((file) => readableFile(file, { isWritten })));
    const before = isNew
      ? { ...(await getCustomProgramFiles(latest(), isWritten)), program: undefined }
      : latest().files;
    const added = addFiles(before, readable);
    setNotices(added.notices);
    changeFiles(added.files);
    // The editor would go on showing the old text.
    if (isWritten && added.files.program !== before.program) change({ source: "file" });

    const name = added.files.program?.name;
    if (isNew && name !== undefined) {
      change({
        source: "file",
        example: undefined,
        published: undefined,
        columns: undefined,
        reading: undefined,
        limits: getDefaultLimits(name),
        ...once,
      });
      if (isReady || draft.source === "example") change({ args: "", label: "" });
    }
  };

  const isDraw =
    draft.source === "ready" && draft.published === undefined && draft.example?.startsWith("draw@") === true;
  const isTyped = isDraw && (files.data.length === 0 || Boolean(draft.typedNames));

  const getDropLabel = (): string => {
    if (isTyped) return "Or drop a spreadsheet";
    if (files.data.length > 0) return "Drop another spreadsheet or a script";
    return "Drop a spreadsheet (Excel, OpenDocument, CSV) or a script (Python, JavaScript and more)";
  };

  const renderSheet = (): ReactNode => {
    if (pair !== undefined)
      return (
        <SheetView
          label={`Your table ${pair.lists[pair.place]?.name}`}
          sheet={pair.sheet}
          answers={pair.lists[pair.place]?.reading}
          onRead={(reading) =>
            void join(pair.lists.map((file, n) => (n === pair.place ? { ...file, reading } : file))).catch(setFailure)
          }
        />
      );

    if (prepared.sheet === undefined) return undefined;
    if (isTyped && prepared.sheet.doubts.length + prepared.sheet.leftOut.length === 0) return undefined;
    return (
      <SheetView
        label="Your table"
        sheet={prepared.sheet}
        isFolded={prepared.shown !== undefined}
        answers={{ ...draft.reading, columns: draft.columns }}
        onRead={({ columns, ...reading }) =>
          change({ reading, ...(draft.source === "ready" && { columns: columns ?? {} }) })
        }
      />
    );
  };

  return (
    <Card isPlain title={isDraw ? "Who takes part?" : "Your files"}>
      <div className="stack" data-step="data">
        <Suspense>{isTyped && <TypedNames stored={stored} isLocked={isLocked} />}</Suspense>
        <FileDrop
          label={getDropLabel()}
          isCompact={isTyped || files.data.length > 0}
          button="Choose a file"
          isMultiple
          onFiles={(dropped) => void take(dropped).catch(setFailure)}
        />
        {failure === undefined ? undefined : <ErrorNote error={failure} />}
        {notices.map((words) => (
          <Note key={words}>
            <p>{words}</p>
          </Note>
        ))}
        {files.data.length === 0 || isTyped ? undefined : (
          <ul className="stack-tight" aria-label="Data files">
            {files.data.map((file, index) => (
              <li key={file.name}>
                <FileRow
                  file={file}
                  note={
                    index === 0 && prepared.sheet?.doubts.length === 0
                      ? count(prepared.sheet.rows.length, "row")
                      : undefined
                  }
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
        {prepared.problem === undefined || pair !== undefined ? undefined : (
          <Note tone="bad">
            <p>{prepared.problem}</p>
          </Note>
        )}
        <Suspense>
          {renderSheet()}
          {files.program === undefined || draft.source === "ready" ? undefined : <OwnTables stored={stored} />}
        </Suspense>
      </div>
    </Card>
  );
}
