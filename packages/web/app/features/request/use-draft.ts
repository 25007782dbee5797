import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { openDatabase, putDurably } from "../../data/db.ts";
import { ownForm } from "../../data/tab-forms.ts";
import { type DraftFiles, emptyDraft, isDisposable, noFiles, type RequestDraft, readDraft } from "./draft.ts";

const getFilesKey = (form: string): string => `${form}/files`;
/** What a link, or another job, has put aside. */
const getAsideKey = (form: string): string => `aside/${form}`;

/** Form and files, as they are stored. */
export type Draft = { readonly draft: RequestDraft; readonly files: DraftFiles };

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

async function load(form: string): Promise<Draft> {
  const database = await openDatabase();
  const [draft, files] = await Promise.all([database.get("drafts", form), database.get("drafts", getFilesKey(form))]);
  return { draft: readDraft(draft), files: (files as DraftFiles | undefined) ?? noFiles };
}

async function store(form: string, { draft, files }: Draft): Promise<void> {
  await putDurably("drafts", getFilesKey(form), files);
  await putDurably("drafts", form, draft);
}

async function forget(form: string): Promise<void> {
  await putDurably("drafts", form, undefined);
  await putDurably("drafts", getFilesKey(form), undefined);
}

/** Replaces the form of this tab, for the next page that opens it. One that has something in it is put aside. */
export async function storeDraft(next: Draft): Promise<void> {
  const form = await ownForm("request");
  const before = await load(form);
  if (!isDisposable(before)) await store(getAsideKey(form), before);
  await store(form, next);
}

/** Forgets the form of this tab. */
export async function deleteDraft(): Promise<void> {
  await forget(await ownForm("request"));
}

const jobForm = (jobId: string): string => `job/${jobId.toLowerCase()}`;

/** Keeps a form with the job that was made of it, to run it again. */
export async function saveJobForm(jobId: string, form: Draft): Promise<void> {
  await store(jobForm(jobId), { draft: form.draft, files: form.files });
}

/**
 * The form that a job was made of.
 *
 * @returns Undefined in other browsers, and for jobs of earlier versions: `useForm` makes it again from the relays.
 */
export async function loadJobForm(jobId: string): Promise<Draft | undefined> {
  const form = jobForm(jobId);
  const isKept = (await (await openDatabase()).getKey("drafts", form)) !== undefined;
  return isKept ? await load(form) : undefined;
}

/** Writes one key's latest value, one write at a time. Superseded values are skipped. */
function createWriter(key: (form: string) => string): { put(value: unknown): Promise<void> } {
  let waiting: { readonly value: unknown } | undefined;
  let running: Promise<void> | undefined;
  const drain = async (): Promise<void> => {
    try {
      const form = await ownForm("request");
      while (waiting !== undefined) {
        const { value } = waiting;
        waiting = undefined;
        await putDurably("drafts", key(form), value);
      }
    } finally {
      // This runs in the same tick as the loop's last check, so no value can slip in and be missed.
      running = undefined;
    }
  };
  return {
    put(value) {
      waiting = { value };
      running ??= Promise.resolve().then(drain);
      return running;
    },
  };
}

/** The draft; undefined until it was read. Every change is stored, so that a reload or a closed tab loses nothing. */
export function useDraft(): StoredDraft | undefined {
  const [state, setState] = useState<Draft>();
  const [hasAside, setAside] = useState(false);
  const [error, setError] = useState<unknown>();
  const latest = useRef(state);
  const writers = useMemo(() => ({ form: createWriter((form) => form), files: createWriter(getFilesKey) }), []);
  const pending = useRef<Promise<unknown>>(Promise.resolve());
  const show = useCallback((next: Draft) => {
    latest.current = next;
    setState(next);
  }, []);
  useEffect(() => {
    let isHere = true;
    const read = async (): Promise<void> => {
      const form = await ownForm("request");
      const [loaded, aside] = await Promise.all([load(form), load(getAsideKey(form))]);
      if (!isHere) return;
      setAside(!isDisposable(aside));
      show(loaded);
    };
    read().catch((thrown: unknown) => {
      if (!isHere) return;
      setError(thrown);
      show({ draft: emptyDraft, files: noFiles });
    });
    return () => {
      isHere = false;
    };
  }, [show]);
  const now = useCallback((): Draft => latest.current ?? { draft: emptyDraft, files: noFiles }, []);
  const keep = useCallback((writing: Promise<void>) => {
    pending.current = Promise.all([pending.current.catch(() => {}), writing]);
    pending.current.then(() => setError(undefined), setError);
  }, []);
  const change = useCallback(
    (next: Partial<RequestDraft>) => {
      const { current } = latest;
      if (current === undefined) return;
      const draft = { ...current.draft, ...next };
      show({ ...current, draft });
      keep(writers.form.put(draft));
    },
    [keep, show, writers],
  );
  const changeFiles = useCallback(
    (files: DraftFiles) => {
      const { current } = latest;
      if (current === undefined) return;
      show({ ...current, files });
      keep(writers.files.put(files));
    },
    [keep, show, writers],
  );
  const flush = useCallback(async () => {
    await pending.current;
  }, []);
  const clear = useCallback(async () => {
    await pending.current.catch(() => {});
    await deleteDraft();
    show({ draft: emptyDraft, files: noFiles });
  }, [show]);
  const replace = useCallback(
    async (next: Draft) => {
      await pending.current.catch(() => {});
      const { current } = latest;
      await storeDraft(next);
      if (current !== undefined && !isDisposable(current)) setAside(true);
      show(next);
    },
    [show],
  );
  const takeBack = useCallback(async () => {
    await pending.current.catch(() => {});
    const form = await ownForm("request");
    const aside = await load(getAsideKey(form));
    await store(form, aside);
    await forget(getAsideKey(form));
    setAside(false);
    show(aside);
  }, [show]);
  const forgetAside = useCallback(async () => {
    await forget(getAsideKey(await ownForm("request")));
    setAside(false);
  }, []);
  const aside = useMemo(
    () => (hasAside ? { takeBack, forget: forgetAside } : undefined),
    [hasAside, takeBack, forgetAside],
  );
  return useMemo(
    () =>
      state === undefined
        ? undefined
        : { ...state, latest: now, change, changeFiles, replace, aside, flush, clear, error },
    [state, now, aside, change, changeFiles, replace, flush, clear, error],
  );
}
