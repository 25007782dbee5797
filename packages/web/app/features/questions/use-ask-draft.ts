import { useCallback, useEffect, useRef, useState } from "react";
import { openDatabase, putDurably } from "../../data/db.ts";
import { ownForm } from "../../data/tab-forms.ts";
import { type AskDraft, emptyDraft } from "./ask-draft.ts";

const WRITE_AFTER_MS = 200;

/**
 * Reads this tab's draft of a question.
 *
 * @returns An empty one when there is none, or none that this version reads.
 */
async function readAskDraft(): Promise<AskDraft> {
  const form = await ownForm("ask");
  const stored = (await (await openDatabase()).get("drafts", form)) as Partial<AskDraft> | undefined;
  return { ...emptyDraft, ...stored };
}

/**
 * Stores this tab's draft of a question.
 *
 * @param draft - Undefined forgets it.
 */
export async function writeAskDraft(draft: AskDraft | undefined): Promise<void> {
  await putDurably("drafts", await ownForm("ask"), draft);
}

/** The draft of a question as a form uses it; it survives a reload. */
export type AskDraftState = {
  /** Undefined until it was read. */
  readonly draft: AskDraft | undefined;
  readonly update: (change: Partial<AskDraft>) => void;
  /** Forgets it. */
  readonly discard: () => Promise<void>;
};

/** The draft of a question. */
export function useAskDraft(): AskDraftState {
  const [draft, setDraft] = useState<AskDraft>();
  const latest = useRef<AskDraft>(undefined);
  const timer = useRef<number>(undefined);

  const write = useCallback(() => {
    clearTimeout(timer.current);
    if (timer.current === undefined) return;
    timer.current = undefined;
    // The form still works if the draft can't be saved.
    void writeAskDraft(latest.current).catch(() => {});
  }, []);

  useEffect(() => {
    let isHere = true;
    void readAskDraft()
      .catch(() => emptyDraft)
      .then((stored) => {
        if (!isHere) return;
        latest.current = stored;
        setDraft(stored);
      });
    addEventListener("pagehide", write);
    return () => {
      isHere = false;
      removeEventListener("pagehide", write);
      write();
    };
  }, [write]);

  const update = useCallback(
    (change: Partial<AskDraft>) => {
      const next = { ...(latest.current ?? emptyDraft), ...change };
      latest.current = next;
      setDraft(next);
      clearTimeout(timer.current);
      timer.current = setTimeout(write, WRITE_AFTER_MS) as unknown as number;
    },
    [write],
  );

  const discard = useCallback(async () => {
    clearTimeout(timer.current);
    timer.current = undefined;
    latest.current = emptyDraft;
    setDraft(emptyDraft);
    await writeAskDraft(undefined);
  }, []);

  return { draft, update, discard };
}
