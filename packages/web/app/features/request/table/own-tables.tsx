import { safeFileNames } from "@quorate/core/internal";
import { type ReactNode, useMemo, useState } from "react";
import { Button, ErrorNote, Note } from "../../../ui/index.ts";
import type { DraftFile } from "../draft.ts";
import { isTable, isText } from "../files.ts";
import type { StoredDraft } from "../use-draft.ts";
import { asItIs, useSheet } from "./prepare.ts";
import type { Reading } from "./sheet.ts";
import { SheetView } from "./sheet-view.tsx";

/** Limits how many unconverted tables are shown, since there may be hundreds. */
const MOST_SHOWN = 3;

/** The tables as a custom program receives them. */
export default function OwnTables({ stored }: { readonly stored: StoredDraft }): ReactNode {
  const { data, each = [] } = stored.files;
  return [
    ...data.filter(isTable).filter(({ from }, place) => from !== undefined || place < MOST_SHOWN),
    ...each.filter(({ from }) => from?.isInDoubt),
  ].map((file) => <OwnTable key={file.name} file={file} stored={stored} />);
}

function OwnTable({ file, stored }: { readonly file: DraftFile; readonly stored: StoredDraft }): ReactNode {
  const { from } = file;
  const original = from?.file ?? file;
  const { sheet, problem } = useSheet(original, from?.reading, from !== undefined);
  const shown = useMemo(() => (from === undefined ? asItIs(file, sheet) : sheet), [from, file, sheet]);
  const [failure, setFailure] = useState<unknown>();
  const put = (next: DraftFile): void => {
    const { files } = stored.latest();
    const others = files.data.filter((other) => other !== file).map(({ name }) => name);
    const name = safeFileNames([...others, next.name]).at(-1) as string;
    const swap = (other: DraftFile): DraftFile => (other === file ? { ...next, name } : other);
    stored.changeFiles({ ...files, data: files.data.map(swap), each: files.each?.map(swap) });
  };
  const convert = (reading?: Reading): void => {
    setFailure(undefined);
    import("./readable.ts").then(({ converted }) => converted(original, reading)).then(put, setFailure);
  };
  const isUnreadable = useMemo(() => problem !== undefined && !isText(file.bytes), [problem, file]);

  const renderNote = (): ReactNode => {
    if (from !== undefined)
      return (
        <Note>
          <p>
            Your program gets <code>{file.name}</code>, converted to UTF-8 with commas.
          </p>
          <Button isSmall onPress={() => put(original)}>
            Use the original instead
          </Button>
        </Note>
      );

    if (isUnreadable)
      return (
        <Note tone="warn">
          <p>Your program gets {file.name} exactly as it is.</p>
          <p>{problem}</p>
        </Note>
      );

    if (sheet !== undefined && shown === undefined && stored.draft.source !== "example")
      return (
        <Note>
          <p>Your program gets {file.name} exactly as it is.</p>
          <Button isSmall onPress={() => convert()}>
            Read it as a table
          </Button>
        </Note>
      );

    return undefined;
  };

  return (
    <>
      {renderNote()}
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
      {shown === undefined ? undefined : (
        <SheetView label={`Your table ${file.name}`} sheet={shown} answers={from?.reading} onRead={convert} />
      )}
    </>
  );
}
