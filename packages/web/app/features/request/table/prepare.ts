import { safeFileNames } from "@quorate/core/internal";
import { writeTable } from "@quorate/tables/internal";
import { useEffect, useMemo, useState } from "react";
import { explain } from "../../../lib/explain.ts";
import type { DraftFile, DraftFiles, RequestDraft } from "../draft.ts";
import type { Draft } from "../draft-store.ts";
import { isTable, plainText } from "../files.ts";
import type { Sheet, ShownMapping } from "./sheet.ts";

/** The files of a form as they are sent. */
export type Prepared = {
  /** Undefined while the table is being read, when it can't be, or while something about it is in doubt. */
  readonly files: DraftFiles | undefined;
  /** The table of a ready program. */
  readonly sheet: Sheet | undefined;
  /** Its mapping, once its format is settled. */
  readonly shown?: ShownMapping | undefined;
  /** Why the table can't be read. */
  readonly problem: string | undefined;
  /** Changes the line numbers in the program's message to those of the user's file. */
  readonly locate?: (message: string) => string;
};

/**
 * Puts the table of a ready program into the columns that it reads.
 *
 * @returns What is sent; for other programs, and for a table in doubt, the files themselves.
 */
export async function prepareFiles({ draft, files }: Draft): Promise<DraftFiles> {
  const [table, ...others] = files.data;
  if (draft.source !== "ready" || draft.columns === undefined || table === undefined) return files;
  const { openSheet } = await import("./sheet.ts");
  const opened = await openSheet(table, draft, getTotalLine(draft));
  return { ...files, ...opened.prepare(draft.columns, draft.args, others, draft.mapped).sent };
}

function getTotalLine({ args }: RequestDraft): string | undefined {
  return /^total-line=(.*)$/m.exec(args)?.[1]?.trim();
}

/**
 * The form's files as a custom program receives them.
 *
 * @param isWritten - They write it in the editor.
 */
export async function getCustomProgramFiles({ draft, files }: Draft, isWritten: boolean): Promise<DraftFiles> {
  const [first, ...others] = files.data;
  if (first === undefined) return files;
  const { readableFile } = await import("./readable.ts");
  const file = await readableFile(first, { isWritten, reading: draft.reading });
  const [name = file.name] = safeFileNames([file.name]);
  return { ...files, data: [{ ...file, name }, ...others] };
}

/** Runs {@link prepareFiles} whenever the form changes. */
export function usePrepared({ draft, files }: Draft): Prepared {
  const isReady = draft.source === "ready";
  // People see how their table was understood before they choose a program. `OwnTables` shows those of an own one.
  const [first] = files.data;
  const isWaiting = files.program === undefined && first !== undefined && isTable(first);
  const plain = useSheet(!isReady && isWaiting ? first : undefined, draft.reading);
  const table = isReady ? first : undefined;
  const { example, published, reading, columns, mapped, args } = draft;
  // What else a draft notes about its link mustn't make the table be read again.
  const [hasLink, announced] = [draft.link !== undefined, draft.link?.mapping];
  const link = useMemo(() => (hasLink ? { mapping: announced } : undefined), [hasLink, announced]);
  const totalLine = getTotalLine(draft);
  const open = useMemo(
    () =>
      table &&
      (() =>
        import("./sheet.ts").then(({ openSheet }) =>
          openSheet(table, { example, published, reading, link }, totalLine),
        )),
    [table, example, published, reading, link, totalLine],
  );
  const { value: opened, problem } = useRead(open);
  const key = opened?.keyOf(args);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the key stands for the settings
  const made = useMemo(
    () => opened?.prepare(columns ?? {}, args, files.data.slice(1), mapped),
    [opened, columns, mapped, key, files.data],
  );
  return useMemo((): Prepared => {
    if (table === undefined) return { files, ...plain };
    if (made === undefined) return { files: undefined, sheet: undefined, problem };
    const { sent, ...read } = made;
    return { files: sent && { ...files, ...sent }, ...read };
  }, [table, files, plain, made, problem]);
}

/** Reads a table, and again when it or an answer about it changes. */
export function useSheet(
  file: DraftFile | undefined,
  reading: RequestDraft["reading"],
  isSent = false,
): Pick<Prepared, "sheet" | "problem"> {
  // The table reader loads on demand.
  const read = useMemo(
    () => file && (() => import("./sheet.ts").then(({ readSheet }) => readSheet(file, reading, isSent))),
    [file, reading, isSent],
  );
  const { value: sheet, problem } = useRead(read);
  return useMemo(() => ({ sheet, problem }), [sheet, problem]);
}

type Read<T> = { readonly value?: T; readonly problem?: string };

/** What `read` gives; nothing while it runs. */
function useRead<T>(read: (() => Promise<T>) | undefined): Read<T> {
  const [state, setState] = useState<Read<T> & { readonly read: unknown }>();
  useEffect(() => {
    let isHere = true;
    read?.().then(
      (value) => isHere && setState({ read, value }),
      (error: unknown) => isHere && setState({ read, problem: explain(error).message }),
    );
    return () => {
      isHere = false;
    };
  }, [read]);
  return state !== undefined && state.read === read ? state : {};
}

/** An unconverted file is shown as a table only if that matches what the program gets. It raises no questions. */
export function asItIs({ bytes }: DraftFile, sheet: Sheet | undefined): Sheet | undefined {
  const isSame = sheet !== undefined && writeTable([sheet.columns, ...sheet.rows]).trimEnd() === plainText(bytes);
  return isSame ? { ...sheet, doubts: [] } : undefined;
}
