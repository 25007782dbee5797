import { readProgramResult, utf8 } from "@quorate/core";
import { TYPED_SEED } from "@quorate/programs";
import { Download } from "lucide-react";
import { type ReactNode, useCallback, useEffect, useMemo, useState } from "react";
import { count } from "../lib/format.ts";
import { saveBytes } from "../lib/save.ts";
import { Button, Chart, Disclosure, Facts, Note, type Plot, Select, Table, Tabs } from "../ui/index.ts";
import {
  cellsOf,
  cellText,
  classifyResult,
  csvOf,
  type Drawable,
  drawableOf,
  endingOf,
  factsOf,
  fieldWords,
  type Headings,
  headingOf,
  isNumeric,
  MOST_CHARACTERS,
  MOST_ROWS,
  placesOf,
  type ResultTable,
  rowOf,
  type ShownResult,
} from "./result.ts";
import styles from "./result-view.module.css";

type ResultProps = {
  readonly bytes: Uint8Array;
  /** Of the file that it is downloaded as, without ending. */
  readonly name: string;
  readonly headings?: Headings | undefined;
};

/** A result with the files that the program wrote, each as what it is. */
export function ResultView({ bytes, name, headings }: ResultProps): ReactNode {
  const { output, files } = useMemo(() => readProgramResult(bytes), [bytes]);
  if (files.size === 0) return <Content bytes={bytes} headings={headings} name={name} />;
  return (
    <div className="stack">
      {output.length === 0 ? undefined : <Content bytes={output} name={name} />}
      {[...files].map(([file, content]) => (
        <Disclosure key={file} title={file}>
          <Content bytes={content} name={name} file={file.slice(file.lastIndexOf("/") + 1)} />
        </Disclosure>
      ))}
    </div>
  );
}

/** Bytes as what they are: table, chart, text, image. Never as a page: whatever a program wrote stays text. */
function Content({ bytes, name, headings, file }: ResultProps & { readonly file?: string }): ReactNode {
  const shown = useMemo(() => classifyResult(bytes), [bytes]);
  const table =
    ("table" in shown ? shown.table : undefined) ?? (shown.kind === "json" ? rowOf(shown.value) : undefined);
  return (
    <div className="stack">
      <Shown bytes={bytes} headings={headings} shown={shown} />
      <div className="row">
        {table !== undefined ? (
          <SheetButtons
            headings={headings}
            table={table}
            name={file?.replace(/\.\w+$/, "") ?? name}
            json={shown.kind === "json" ? bytes : undefined}
          />
        ) : undefined}
        {table === undefined || file !== undefined ? (
          <DownloadButton bytes={bytes} name={file ?? `${name}.${endingOf(shown)}`} />
        ) : undefined}
      </div>
    </div>
  );
}

function Shown({ bytes, shown, headings }: Omit<ResultProps, "name"> & { readonly shown: ShownResult }): ReactNode {
  switch (shown.kind) {
    case "empty":
      return (
        <Note>
          <p>The result is empty. The program wrote nothing.</p>
        </Note>
      );
    case "image":
      return <ImageView bytes={bytes} type={shown.type} />;
    case "json":
      return shown.table === undefined ? (
        <JsonView shown={shown} />
      ) : (
        <Tabular headings={headings} table={shown.table} text={shown.text} />
      );
    case "csv":
      return <Tabular table={shown.table} text={shown.text} />;
    case "text":
      return <TextView text={shown.text} />;
    case "binary":
      return (
        <Note>
          <p>This isn't text or an image. Download it, and open it with the right program.</p>
        </Note>
      );
    default:
      return shown satisfies never;
  }
}

function JsonView({ shown }: { readonly shown: Extract<ShownResult, { kind: "json" }> }): ReactNode {
  const facts = factsOf(shown.value);
  if (facts === undefined) return <TextView text={shown.text} />;
  return <Facts rows={facts.map(([field, value]) => [fieldWords(field), cellText(value)] as const)} />;
}

/** For those who go on in a spreadsheet. */
export function SheetButtons({
  table,
  name,
  json,
  headings,
}: Pick<ResultProps, "headings"> & {
  readonly table: Pick<ResultTable, "columns" | "rows">;
  readonly name: string;
  /** The result itself, if it's JSON. */
  readonly json?: Uint8Array | undefined;
}): ReactNode {
  return (
    <>
      <Button
        isSmall
        onPress={() => {
          // The writer comes with the first press.
          void import("./workbook.ts").then(({ workbookOf }) =>
            saveBytes(`${name}.xlsx`, workbookOf(cellsOf(table, headings))),
          );
        }}
      >
        <Download size={16} aria-hidden />
        Excel
      </Button>
      <Button isSmall onPress={() => saveBytes(`${name}.csv`, utf8(csvOf(cellsOf(table, headings))))}>
        <Download size={16} aria-hidden />
        CSV
      </Button>
      <Button isSmall onPress={() => saveBytes(`${name}.json`, json ?? utf8(JSON.stringify(table.rows, null, 2)))}>
        <Download size={16} aria-hidden />
        JSON
      </Button>
    </>
  );
}

/** Hashes and the like stand below, for those who want them. */
const LONGEST_FACT = 48;

type TableRow = { readonly row: ResultTable["rows"][number]; readonly key: string };

function Tabular({
  table,
  text,
  headings,
}: Pick<ResultProps, "headings"> & { readonly table: ResultTable; readonly text: string }): ReactNode {
  const drawable = useMemo(() => drawableOf(table), [table]);
  const places = useMemo(() => table.columns.map((column) => placesOf(table, column)), [table]);
  const isCut = table.rows.length > MOST_ROWS;
  // The total of a column has the column's decimals.
  const beside = table.beside.map(
    ([field, value]) => [fieldWords(field), cellText(value, places[table.columns.indexOf(field)])] as const,
  );
  // That a seed was typed must not hide under "More values".
  const isLong = ([, text]: (typeof beside)[number]): boolean =>
    text.length > LONGEST_FACT && !text.startsWith(TYPED_SEED);
  const [short, long] = [beside.filter((fact) => !isLong(fact)), beside.filter(isLong)];
  const rows = useMemo(
    () => table.rows.slice(0, MOST_ROWS).map((row, index): TableRow => ({ row, key: String(index) })),
    [table],
  );
  return (
    <div className="stack">
      <Tabs
        label="Ways to look at the result"
        tabs={[
          {
            id: "table",
            title: "Table",
            content: (
              <div className="stack-tight">
                <Table
                  isWide
                  label={table.title === undefined ? "Result" : `Result: ${fieldWords(table.title)}`}
                  rows={rows}
                  keyOf={({ key }) => key}
                  columns={table.columns.map((column, n) => ({
                    title: headingOf(headings, column) ?? fieldWords(column),
                    isNumber: table.rows.every((row) => isNumeric(row[column])),
                    cell: ({ row }: TableRow) => cellText(row[column], places[n]),
                  }))}
                />
                {isCut ? (
                  <p className="soft small">
                    The first {MOST_ROWS} of {count(table.rows.length, "row")}. Download it to see everything.
                  </p>
                ) : undefined}
              </div>
            ),
          },
          ...(drawable === undefined
            ? []
            : [
                {
                  id: "chart",
                  title: "Chart",
                  content: <Bars table={table} drawable={drawable} headings={headings} />,
                },
              ]),
          { id: "text", title: "Text", content: <TextView text={text} /> },
        ]}
        // A program that draws is asked for its drawing.
        first={table.title === "chart" && drawable !== undefined ? "chart" : "table"}
      />
      {short.length === 0 ? undefined : <Facts rows={short} />}
      {long.length === 0 ? undefined : (
        <Disclosure title="More values">
          <Facts rows={long} />
        </Disclosure>
      )}
    </div>
  );
}

function Bars({
  table,
  drawable,
  headings,
}: Pick<ResultProps, "headings"> & { readonly table: ResultTable; readonly drawable: Drawable }): ReactNode {
  const [column, setColumn] = useState(drawable.numbers.at(-1) ?? "");
  const { label } = drawable;
  const titleOf = (name: string): string => headingOf(headings, name) ?? fieldWords(name);
  const title = titleOf(column);
  const draw = useCallback(
    (plot: Plot) => {
      const rows = table.rows.map((row, index) => ({
        name: label === undefined ? String(index + 1) : String(row[label]),
        value: Number(row[column]),
      }));
      return {
        height: 320,
        marginLeft: 56,
        marginBottom: 40,
        x: { label: null, domain: rows.map(({ name }) => name) },
        y: { label: title, grid: true },
        marks: [
          plot.barY(rows, { x: "name", y: "value", fill: "var(--chart-1)", rx: 3 }),
          plot.ruleY([0], { stroke: "var(--line-strong)" }),
        ],
      };
    },
    [table, label, column, title],
  );
  const summary = `${title}: ${table.rows
    .map((row, index) => `${label === undefined ? index + 1 : cellText(row[label])} ${cellText(row[column])}`)
    .join(", ")}`;
  return (
    <div className="stack">
      {drawable.numbers.length === 1 ? undefined : (
        <Select
          label="Column"
          value={column}
          onChange={setColumn}
          options={drawable.numbers.map((id) => ({ id, label: titleOf(id) }))}
        />
      )}
      <Chart summary={summary} draw={draw} />
    </div>
  );
}

function TextView({ text }: { readonly text: string }): ReactNode {
  const isCut = text.length > MOST_CHARACTERS;
  return (
    <div className="stack-tight">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard */}
      <section className={styles.text} aria-label="Result as text" tabIndex={0}>
        <pre>{isCut ? text.slice(0, MOST_CHARACTERS) : text}</pre>
      </section>
      {isCut ? (
        <p className="soft small">
          The first {count(MOST_CHARACTERS, "character")} of {count(text.length, "character")}. Download it to see
          everything.
        </p>
      ) : undefined}
    </div>
  );
}

function ImageView({ bytes, type }: { readonly bytes: Uint8Array; readonly type: string }): ReactNode {
  const [url, setUrl] = useState<string>();
  const [isBroken, setBroken] = useState(false);
  useEffect(() => {
    const made = URL.createObjectURL(new Blob([bytes as Uint8Array<ArrayBuffer>], { type }));
    setUrl(made);
    return () => URL.revokeObjectURL(made);
  }, [bytes, type]);
  if (isBroken) {
    return (
      <Note tone="warn">
        <p>This browser can't show this image. Download it instead.</p>
      </Note>
    );
  }
  return url === undefined ? undefined : (
    <img className={styles.image} src={url} alt="Result of the job" onError={() => setBroken(true)} />
  );
}

/** Saves bytes as a file. */
export function DownloadButton({ bytes, name }: { readonly bytes: Uint8Array; readonly name: string }): ReactNode {
  return (
    <Button isSmall onPress={() => saveBytes(name, bytes)}>
      <Download size={16} aria-hidden />
      Download {name}
    </Button>
  );
}
