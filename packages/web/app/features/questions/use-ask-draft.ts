import { useCallback, useEffect, useRef, useState } from "react";
import { readDrafts, writeDrafts } from "../../data/drafts.ts";
import { ownForm } from "../../data/tab-forms.ts";
import { type AskDraft, changeDraft, emptyDraft, readDraft } from "./ask-draft.ts";

/**
 * Reads this tab's draft of a question.
 *
 * @returns An empty one when there is none, or none that this version reads.
 */
async function readAskDraft(): Promise<AskDraft> {
  const form = await ownForm("ask");
  const [stored] = await readDrafts([form]);
  return readDraft(stored ?? {});
}

/**
 * Stores this tab's draft of a question.
 *
 * @param draft - Undefined forgets it.
 */
export async function writeAskDraft(draft: AskDraft | undefined): Promise<void> {
  const form = await ownForm("ask");
  await writeDrafts({ [form]: draft });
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
  const latest = useRef(emptyDraft);

  const show = useCallback((next: AskDraft) => {
    latest.current = next;
    setDraft(next);
  }, []);

  useEffect(() => {
    let isMounted = true;
    void readAskDraft()
      .catch(() => emptyDraft)
      .then((stored) => {
        if (isMounted) show(stored);
      });
    return () => {
      isMounted = false;
    };
  }, [show]);

  const update = useCallback(
    (change: Partial<AskDraft>) => {
      const next = changeDraft(latest.current, change);
      show(next);
      // The form still works if the draft can't be saved.
      void writeAskDraft(next).catch(() => {});
    },
    [show],
  );

  const discard = useCallback(async () => {
    show(emptyDraft);
    await writeAskDraft(undefined);
  }, [show]);

  return { draft, update, discard };
}
