import { readProgramResult, utf8, visibleText } from "@quorate/core/internal";
import { Download } from "lucide-react";
import { lazy, type ReactNode, Suspense, useEffect, useMemo, useState } from "react";
import { count } from "../lib/format.ts";
import { saveBytes } from "../lib/save.ts";
import { Button, Disclosure, Facts, Note, Table, Tabs } from "../ui/index.ts";
import {
  classifyResult,
  type DisplayTable,
  describeDisplay,
  findNumberColumns,
  findValues,
  getCell,
  getExtension,
  guessDisplay,
  type Headings,
  MAX_CHARACTERS,
  MAX_ROWS,
  type ResultTable,
  type ShownResult,
  type Summary,
  toCells,
  toCsv,
  toSingleRow,
} from "./result.ts";
import styles from "./result-view.module.css";

const Bars = lazy(() => import("./result-bars.tsx"));
const VoteChart = lazy(() => import("./vote-chart.tsx"));

type ResultProps = {
  readonly bytes: Uint8Array;
  /** File name for downloads, without an extension. */
  readonly name: string;
  readonly headings?: Headings | undefined;
  /** From `summarize`. The caller shows its sentence. */
  readonly summary?: Summary | undefined;
};

/** A ready program's result in a sentence. */
export function Answer({ summary: { lead, headline } }: { readonly summary: Summary }): ReactNode {
  return (
    <div className={styles.answer}>
      <p>{visibleText(lead?.answer ?? headline)}</p>
      {lead && <p className="soft small">{visibleText(lead.note)}</p>}
    </div>
  );
}

/** A result and the files that the program wrote. */
export function ResultView(props: ResultProps): ReactNode {
  const { bytes, name } = props;
  const { output, files } = useMemo(() => readProgramResult(bytes), [bytes]);
  if (files.size === 0) return <Content {...props} />;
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

/** Shows bytes as a table, chart, text or image, and never as HTML. */
function Content({ bytes, name, headings, summary, file }: ResultProps & { readonly file?: string }): ReactNode {
  const shown = useMemo(() => classifyResult(bytes), [bytes]);
  const found = "table" in shown ? shown.table : undefined;
  const display = useMemo(
    () => (summary === undefined ? found && guessDisplay(found) : describeDisplay(summary, headings)),
    [summary, found, headings],
  );
  const table = useMemo(() => {
    // A count prints each round's votes as one value, which a spreadsheet can't use.
    if (display?.rounds) return { columns: display.columns.map(({ field }) => field), rows: display.rows };
    return found ?? (shown.kind === "json" ? toSingleRow(shown.text) : undefined);
  }, [display, found, shown]);

  const renderResult = (): ReactNode => {
    if (display !== undefined && "text" in shown)
      return <Tabular display={display} title={found?.title} text={shown.text} />;

    if (summary === undefined) return <Shown bytes={bytes} shown={shown} />;

    return undefined;
  };

  return (
    <div className="stack">
      {renderResult()}
      {summary === undefined && found !== undefined && found.beside.length > 0 ? (
        <Values values={found.beside} />
      ) : undefined}
      <div className="row">
        {table !== undefined ? (
          <SheetButtons
            headings={summary && headings}
            summary={summary}
            table={table}
            name={file?.replace(/\.\w+$/, "") ?? name}
            json={shown.kind === "json" ? bytes : undefined}
          />
        ) : undefined}
        {table === undefined || file !== undefined ? (
          <DownloadButton bytes={bytes} name={file ?? `${name}.${getExtension(shown)}`} />
        ) : undefined}
        {shown.kind === "csv" && file === undefined ? <DownloadButton bytes={bytes} name={`${name}.txt`} /> : undefined}
      </div>
    </div>
  );
}

function Shown({ bytes, shown }: { readonly bytes: Uint8Array; readonly shown: ShownResult }): ReactNode {
  switch (shown.kind) {
    case "empty":
      return (
        <Note>
          <p>The result is empty. The program wrote nothing.</p>
        </Note>
      );
    case "image":
      return <ImageView bytes={bytes} type={shown.type} />;
    case "json": {
      const values = findValues(shown.text);
      return values === undefined ? <TextView text={shown.text} /> : <Values values={values} />;
    }
    case "csv":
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

function Values({ values }: { readonly values: ResultTable["beside"] }): ReactNode {
  return <Facts rows={values.map(([field, text]) => [visibleText(field), <Printed key={field} text={text} />])} />;
}

/** A program's text with its spaces and line breaks. Characters that could reorder it are shown as escapes. */
export function Printed({ text }: { readonly text: string }): ReactNode {
  return <span className={styles.printed}>{visibleText(text)}</span>;
}

/** Downloads a table as a workbook, CSV or JSON. */
export function SheetButtons({
  table,
  name,
  json,
  headings,
  summary,
}: Pick<ResultProps, "headings" | "summary"> & {
  readonly table: Pick<ResultTable, "columns" | "rows">;
  readonly name: string;
  /** The result itself, if it's JSON. */
  readonly json?: Uint8Array | undefined;
}): ReactNode {
  const numberColumns = summary && findNumberColumns(table.columns, summary);
  return (
    <>
      <Button
        isSmall
        onPress={() => {
          // The workbook writer loads on demand.
          void import("./workbook.ts").then(({ writeWorkbook }) =>
            saveBytes(`${name}.xlsx`, writeWorkbook(toCells(table, headings), numberColumns)),
          );
        }}
      >
        <Download size={16} aria-hidden />
        Excel
      </Button>
      <Button isSmall onPress={() => saveBytes(`${name}.csv`, utf8(toCsv(toCells(table, headings), numberColumns)))}>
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

function Tabular({
  display,
  title,
  text,
}: {
  readonly display: DisplayTable;
  /** The result's own name for its rows. */
  readonly title: string | undefined;
  readonly text: string;
}): ReactNode {
  const { columns, rows, formatCell, chart, rounds, election } = display;
  const drawn =
    rounds && election ? (
      <VoteChart rows={rows} rounds={rounds} {...election} />
    ) : (
      chart && <Bars {...display} {...chart} />
    );
  const table = (
    <div className="stack-tight">
      <Table
        isWide
        label={title === undefined ? "Result" : `Result: ${title}`}
        rows={[...rows.slice(0, MAX_ROWS).keys()]}
        keyOf={String}
        columns={columns.map((column) => ({
          ...column,
          title: visibleText(column.title),
          cell: (index: number) => <Printed text={formatCell(getCell(rows[index], column.field), column.field)} />,
        }))}
      />
      {rows.length > MAX_ROWS ? (
        <p className="soft small">
          The first {MAX_ROWS} of {count(rows.length, "row")}. Download it to see everything.
        </p>
      ) : undefined}
    </div>
  );
  const tableTab = { id: "table", title: "Table", content: table };
  const chartTabs = drawn ? [{ id: "chart", title: "Chart", content: <Suspense>{drawn}</Suspense> }] : [];
  const opensOnChart = rounds !== undefined || title === "chart";

  return (
    <Tabs
      label="Ways to look at the result"
      tabs={[
        ...(opensOnChart ? [...chartTabs, tableTab] : [tableTab, ...chartTabs]),
        { id: "text", title: "Text", content: <TextView text={text} /> },
      ]}
    />
  );
}

/** Text as it is, cut off where it would slow the page. */
export function TextView({ text }: { readonly text: string }): ReactNode {
  const isCut = text.length > MAX_CHARACTERS;
  const isOneLine = !text.trimEnd().includes("\n");
  return (
    <div className="stack-tight">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard */}
      <section className={styles.text} aria-label="Result as text" tabIndex={0}>
        <pre className={isOneLine ? styles.printed : undefined}>{isCut ? text.slice(0, MAX_CHARACTERS) : text}</pre>
      </section>
      {isCut ? (
        <p className="soft small">
          The first {count(MAX_CHARACTERS, "character")} of {count(text.length, "character")}. Download it to see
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
