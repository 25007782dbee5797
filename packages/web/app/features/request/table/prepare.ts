import { safeFileNames, utf8 } from "@quorate/core";
import { sentColumns, tableFor, writeTable } from "@quorate/tables";
import { useEffect, useMemo, useState } from "react";
import { explain } from "../../../lib/explain.ts";
import { type DraftFile, type DraftFiles, isTable, plainText, type RequestDraft } from "../draft.ts";
import type { Draft } from "../useDraft.ts";
import type { Sheet } from "./sheet.ts";

/** The files of a form as they are sent. */
export type Prepared = {
  /** Undefined while the table is being read, or when it can't be. */
  readonly files: DraftFiles | undefined;
  /** The table of a ready program. */
  readonly sheet: Sheet | undefined;
  /** Why the table can't be read. */
  readonly problem: string | undefined;
};

/**
 * Puts the table of a ready program into the columns that it reads.
 *
 * @param form - As it is stored.
 * @returns What is sent; for other programs the files themselves.
 */
export async function prepareFiles({ draft, files }: Draft): Promise<DraftFiles> {
  const [table] = files.data;
  if (draft.source !== "ready" || draft.columns === undefined || table === undefined) return files;
  const { readSheet } = await import("./sheet.ts");
  const sheet = await readSheet(table, draft.reading);
  return { ...files, data: [sentFile(table, sheet, sentColumns(sheet, draft.columns, draft.args))] };
}

/**
 * The files of a form, as somebody's own program gets them.
 *
 * @param form - Before somebody brings a program.
 * @param isWritten - They write it in the editor.
 */
export async function filesForOwn({ draft, files }: Draft, isWritten: boolean): Promise<DraftFiles> {
  const [first, ...others] = files.data;
  if (first === undefined) return files;
  const { readableFile } = await import("./readable.ts");
  const file = await readableFile(first, { isWritten, reading: draft.reading });
  const [name = file.name] = safeFileNames([file.name]);
  return { ...files, data: [{ ...file, name }, ...others] };
}

/**
 * {@link prepareFiles}, as somebody changes the form.
 *
 * @param form - The form.
 */
export function usePrepared({ draft, files }: Draft): Prepared {
  const isReady = draft.source === "ready";
  // People see how their table was understood before they choose a program. `OwnTables` shows those of an own one.
  const [first] = files.data;
  const isWaiting = files.program === undefined && first !== undefined && isTable(first);
  const table = isReady || isWaiting ? first : undefined;
  const read = useSheet(table, draft.reading);
  const { columns, args } = draft;
  const { sheet, problem } = read;
  // The table is written again only when other columns are sent, not with each letter of a setting.
  const sent = isReady && sheet !== undefined && columns !== undefined ? sentColumns(sheet, columns, args) : undefined;
  const sentKey = JSON.stringify(sent);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the key stands for the columns
  const made = useMemo(
    () => (table === undefined || sheet === undefined || sent === undefined ? undefined : sentFile(table, sheet, sent)),
    [table, sheet, sentKey],
  );
  return useMemo((): Prepared => {
    if (table === undefined) return { files, sheet: undefined, problem: undefined };
    if (!isReady) return { files, sheet, problem };
    if (columns === undefined) return { files: problem === undefined ? files : undefined, sheet, problem };
    return { files: made && { ...files, data: [made] }, sheet, problem };
  }, [table, isReady, files, sheet, problem, columns, made]);
}

const unread = { sheet: undefined, problem: undefined } as const;

/** Reads a table, and again when it or an answer about it changes. */
export function useSheet(
  file: DraftFile | undefined,
  reading: RequestDraft["reading"],
): Pick<Prepared, "sheet" | "problem"> {
  const [state, setState] = useState<{
    readonly reading: RequestDraft["reading"];
    readonly file: DraftFile;
    readonly read: Pick<Prepared, "sheet" | "problem">;
  }>();
  useEffect(() => {
    if (file === undefined) return;
    let isHere = true;
    const settle = (read: Pick<Prepared, "sheet" | "problem">): void => {
      if (isHere) setState({ file, reading, read });
    };
    // The reader comes with the first table.
    import("./sheet.ts")
      .then(({ readSheet }) => readSheet(file, reading))
      .then(
        (sheet) => settle({ sheet, problem: undefined }),
        (error: unknown) => settle({ sheet: undefined, problem: explain(error).message }),
      );
    return () => {
      isHere = false;
    };
  }, [file, reading]);
  return state !== undefined && state.file === file && state.reading === reading ? state.read : unread;
}

function sentFile(table: DraftFile, sheet: Sheet, sent: ReturnType<typeof sentColumns>): DraftFile {
  const [name = "table.csv"] = safeFileNames([`${table.name.replace(/\.\w+$/, "")}.csv`]);
  return { name, bytes: utf8(tableFor(sheet, sent)) };
}

/** A file that goes as it is shows as a table where the program gets what is shown. No answer could change it, so nothing is asked. */
export function asItIs({ bytes }: DraftFile, sheet: Sheet | undefined): Sheet | undefined {
  const isSame = sheet !== undefined && writeTable([sheet.columns, ...sheet.rows]).trimEnd() === plainText(bytes);
  return isSame ? { ...sheet, doubts: [] } : undefined;
}
