// A job's form in storage. Its files have their own entry, so that typing doesn't write them again.
import { type DraftEntries, readDrafts, writeDrafts } from "../../data/drafts.ts";
import { ownForm } from "../../data/tab-forms.ts";
import { type DraftFiles, emptyDraft, isDisposable, noFiles, type RequestDraft, readDraft } from "./draft.ts";

/** Form and files, as they are stored. */
export type Draft = { readonly draft: RequestDraft; readonly files: DraftFiles };

/** The form before anything was typed or dropped. */
export const emptyForm: Draft = { draft: emptyDraft, files: noFiles };

/** Saves an edited form. */
export type SaveDraft = (form: Draft) => Promise<void>;

/** The only function that may save edits of this tab's form. */
let editor: SaveDraft | undefined;

const getFilesKey = (key: string): string => `${key}/files`;
/** The storage key of the form that was put aside when a link or another job replaced it. */
const getAsideKey = (key: string): string => `aside/${key}`;
const getJobKey = (jobId: string): string => `job/${jobId.toLowerCase()}`;

function toEntries(key: string, form: Draft | undefined): DraftEntries {
  return { [key]: form?.draft, [getFilesKey(key)]: form?.files };
}

function parseForm(draft: unknown, files: unknown): Draft {
  return { draft: readDraft(draft), files: (files as DraftFiles | undefined) ?? noFiles };
}

async function load(key: string): Promise<Draft> {
  const [draft, files] = await readDrafts([key, getFilesKey(key)]);
  return parseForm(draft, files);
}

/** Reads this tab's form, and the one that was put aside. */
export async function loadDrafts(): Promise<{ readonly current: Draft; readonly aside: Draft }> {
  const key = await ownForm("request");
  editor = undefined;

  const [current, aside] = await Promise.all([load(key), load(getAsideKey(key))]);
  return { current, aside };
}

/**
 * Returns a function that saves edits, until this tab's form is read, replaced or deleted again. After that it ignores
 * them, so that a preview that finishes late can't bring back a form that was paid for.
 *
 * @param storedFiles - The files in storage, if they're known.
 */
export function startEditing(storedFiles: DraftFiles | undefined): SaveDraft {
  let written = { files: storedFiles, isDurable: true };

  const save: SaveDraft = async (form) => {
    const key = await ownForm("request");
    if (editor !== save) return;
    if (written.files === form.files && written.isDurable) return await writeDrafts({ [key]: form.draft });

    // Until the files are durable, every write includes them, so settings never end up beside older files.
    const attempt = { files: form.files, isDurable: false };
    written = attempt;
    await writeDrafts(toEntries(key, form));
    attempt.isDurable = true;
  };

  editor = save;
  return save;
}

/** Writes over this tab's form. Its editor stops, unless the write fails. */
async function overwrite(entries: DraftEntries): Promise<void> {
  const previous = editor;
  editor = undefined;

  try {
    await writeDrafts(entries);
  } catch (error) {
    editor ??= previous;
    throw error;
  }
}

/** Replaces the form of this tab, for the next page that opens it. One that has something in it is put aside. */
export async function storeDraft(next: Draft): Promise<void> {
  const key = await ownForm("request");
  const before = await load(key);

  const aside = isDisposable(before) ? {} : toEntries(getAsideKey(key), before);
  await overwrite({ ...aside, ...toEntries(key, next) });
}

/** Forgets the form of this tab. */
export async function deleteDraft(): Promise<void> {
  const key = await ownForm("request");
  await overwrite(toEntries(key, undefined));
}

/** Replaces this tab's form with the one that was put aside, and returns that. */
export async function restoreAside(): Promise<Draft> {
  const key = await ownForm("request");
  const aside = await load(getAsideKey(key));
  // A second press finds nothing left to restore.
  if (isDisposable(aside)) return await load(key);

  await overwrite({ ...toEntries(key, aside), ...toEntries(getAsideKey(key), undefined) });
  return aside;
}

/** Forgets the form that was put aside. */
export async function deleteAside(): Promise<void> {
  const key = await ownForm("request");
  await writeDrafts(toEntries(getAsideKey(key), undefined));
}

/** Keeps a form with the job that was made of it, to run it again. */
export async function saveJobForm(jobId: string, form: Draft): Promise<void> {
  await writeDrafts(toEntries(getJobKey(jobId), form));
}

/**
 * The form that a job was made of.
 *
 * @returns Undefined in other browsers, and for jobs without a stored form: `useForm` makes it again from the relays.
 */
export async function loadJobForm(jobId: string): Promise<Draft | undefined> {
  const key = getJobKey(jobId);
  const [draft, files] = await readDrafts([key, getFilesKey(key)]);
  return draft === undefined ? undefined : parseForm(draft, files);
}
