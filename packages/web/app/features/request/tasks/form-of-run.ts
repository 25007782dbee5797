import type { TaskWork } from "../../../data/task-runs.ts";
import { readDraft } from "../draft.ts";
import type { Draft } from "../draft-store.ts";
import { unpackProgram } from "../unpack-program.ts";

/** The form of a program that ran for many inputs, waiting for new ones. */
export function restoreBatchForm({ form, manifest, files }: TaskWork): Draft {
  const { program, data = [] } = unpackProgram({ manifest, files }) ?? {};
  return {
    draft: { ...readDraft(form), preview: undefined, again: undefined },
    files: { program, data },
  };
}
