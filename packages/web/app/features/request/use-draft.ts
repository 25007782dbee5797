import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { type DraftFiles, isDisposable, type RequestDraft } from "./draft.ts";
import {
  type Draft,
  deleteAside,
  deleteDraft,
  emptyForm,
  loadDrafts,
  restoreAside,
  type SaveDraft,
  startEditing,
  storeDraft,
} from "./draft-store.ts";

/** The form that is being filled in, as this browser keeps it. */
export type StoredDraft = Draft & {
  /** Returns the current form, which may have changed during an `await`. */
  readonly latest: () => Draft;
  readonly change: (change: Partial<RequestDraft>) => void;
  readonly changeFiles: (files: DraftFiles) => void;
  /** Begins with another form. One that has something in it is put aside. */
  readonly replace: (next: Draft) => Promise<void>;
  /** The form that was put aside, if any, which can be restored or discarded. */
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
  const [error, setError] = useState<unknown>();
  const isMounted = useRef(false);
  const shown = useRef(emptyForm);
  const save = useRef<SaveDraft>(undefined);
  const lastWrite = useRef<Promise<void>>(undefined);

  /** Shows the form that's in storage, or an empty one if that's unknown. */
  const open = useCallback((stored: Draft | undefined) => {
    if (!isMounted.current) return;

    shown.current = stored ?? emptyForm;
    save.current = startEditing(stored?.files);
    lastWrite.current = undefined;
    setState(shown.current);
    setError(undefined);
  }, []);

  useEffect(() => {
    isMounted.current = true;
    loadDrafts().then(
      (loaded) => {
        open(loaded.current);
        setAside(!isDisposable(loaded.aside));
      },
      (thrown: unknown) => {
        open(undefined);
        setError(thrown);
      },
    );
    return () => {
      isMounted.current = false;
    };
  }, [open]);

  const actions = useMemo(() => {
    const latest = (): Draft => shown.current;
    const edit = (next: Draft): void => {
      shown.current = next;
      setState(next);

      lastWrite.current = save.current?.(next);
      lastWrite.current?.then(() => setError(undefined), setError);
    };

    return {
      latest,
      change: (change: Partial<RequestDraft>) => edit({ ...latest(), draft: { ...latest().draft, ...change } }),
      changeFiles: (files: DraftFiles) => edit({ ...latest(), files }),
      flush: async () => await lastWrite.current,
      clear: () => deleteDraft().then(() => open(emptyForm), setError),
      async replace(next: Draft) {
        await storeDraft(next);
        if (!isDisposable(latest())) setAside(true);
        open(next);
      },
    };
  }, [open]);

  const aside = useMemo(() => {
    if (!hasAside) return undefined;

    const hide = (): void => setAside(false);
    return {
      takeBack: () => restoreAside().then(open).then(hide, setError),
      forget: () => deleteAside().then(hide, setError),
    };
  }, [hasAside, open]);

  return useMemo(() => state && { ...state, ...actions, aside, error }, [state, actions, aside, error]);
}
