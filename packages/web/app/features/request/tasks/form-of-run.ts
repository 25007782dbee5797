import { programFileOf } from "@quorate/core/internal";
import type { TaskWork } from "../../../data/task-runs.ts";
import { type DraftFile, readDraft } from "../draft.ts";
import type { Draft } from "../draft-store.ts";

/** The form of a program that ran for many inputs, waiting for new ones. */
export function restoreBatchForm({ form, manifest, files }: TaskWork): Draft {
  const all = [...files].map(([name, bytes]): DraftFile => ({ name, bytes }));
  const program = all.find(({ name }) => name === programFileOf({ manifest, files }));
  return {
    draft: { ...readDraft(form), preview: undefined, again: undefined },
    files: { program, data: all.filter((file) => file !== program) },
  };
}
