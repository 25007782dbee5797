import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { type DraftFiles, isDisposable, type RequestDraft } from "./draft.ts";
import {
  type Draft,
  deleteAside,
  deleteDraft,
  emptyForm,
  loadDrafts,
  restoreAside,
  storeDraft,
  updateDraft,
} from "./draft-store.ts";

/** The form that is being filled in, as this browser keeps it. */
export type StoredDraft = Draft & {
  /** The form as it is now: for what goes on after waiting, when more may have been typed or dropped. */
  readonly latest: () => Draft;
  readonly change: (change: Partial<RequestDraft>) => void;
  readonly changeFiles: (files: DraftFiles) => void;
  /** Begins with another form. One that has something in it is put aside. */
  readonly replace: (next: Draft) => Promise<void>;
  /** The form that was put aside, if there is one: it's taken back, or forgotten. */
  readonly aside: { readonly takeBack: () => Promise<void>; readonly forget: () => Promise<void> } | undefined;
  /** Resolves once everything that was changed is durable. */
  readonly flush: () => Promise<void>;
  /** Forgets the form. */
  readonly clear: () => Promise<void>;
  /** Why the form could not be kept. */
  readonly error: unknown;
};

/** This tab's form, which is saved on every change. Undefined until it was read. */
export function useDraft(): StoredDraft | undefined {
  const [state, setState] = useState<Draft>();
  const [hasAside, setAside] = useState(false);
  const shown = useRef(emptyForm);
  const { save, flush, error, setError } = useAutosave();

  const show = useCallback((next: Draft) => {
    shown.current = next;
    setState(next);
  }, []);

  // Also for a form that was just stored: an edit of the previous one may have been written after it.
  const edit = useCallback(
    (next: Draft) => {
      show(next);
      save(next);
    },
    [show, save],
  );

  useEffect(() => {
    let isMounted = true;
    loadDrafts().then(
      (loaded) => {
        if (!isMounted) return;
        setAside(!isDisposable(loaded.aside));
        show(loaded.current);
      },
      (thrown: unknown) => {
        if (!isMounted) return;
        setError(thrown);
        show(emptyForm);
      },
    );
    return () => {
      isMounted = false;
    };
  }, [show, setError]);

  const actions = useMemo(() => {
    const latest = (): Draft => shown.current;
    return {
      latest,
      change: (change: Partial<RequestDraft>) => edit({ ...latest(), draft: { ...latest().draft, ...change } }),
      changeFiles: (files: DraftFiles) => edit({ ...latest(), files }),
      async replace(next: Draft) {
        const before = latest();
        await storeDraft(next);
        if (!isDisposable(before)) setAside(true);
        edit(next);
      },
      async clear() {
        show(emptyForm);
        await deleteDraft();
      },
    };
  }, [show, edit]);

  const aside = useMemo(() => {
    if (!hasAside) return undefined;
    return {
      async takeBack() {
        edit(await restoreAside());
        setAside(false);
      },
      async forget() {
        await deleteAside();
        setAside(false);
      },
    };
  }, [hasAside, edit]);

  return useMemo(() => state && { ...state, ...actions, aside, flush, error }, [state, actions, aside, flush, error]);
}

type Autosave = Pick<StoredDraft, "flush" | "error"> & {
  readonly save: (form: Draft) => void;
  readonly setError: (error: unknown) => void;
};

/** Every write includes the files until they're known to be stored, so settings never end up beside older files. */
function useAutosave(): Autosave {
  const [error, setError] = useState<unknown>();
  const storedFiles = useRef<DraftFiles>(undefined);
  const lastWrite = useRef<Promise<void>>(undefined);

  const save = useCallback(({ draft, files }: Draft) => {
    lastWrite.current = updateDraft(draft, files === storedFiles.current ? undefined : files);
    lastWrite.current.then(() => {
      storedFiles.current = files;
      setError(undefined);
    }, setError);
  }, []);

  const flush = useCallback(async () => await lastWrite.current, []);

  return { save, flush, error, setError };
}
