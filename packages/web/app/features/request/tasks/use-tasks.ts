import type { Tasks } from "@quorate/sdk/internal/tasks";
import { useEffect, useMemo, useState } from "react";
import { explain } from "../../../lib/explain.ts";
import type { Sheet } from "../table/sheet.ts";
import type { StoredDraft } from "../use-draft.ts";

/** The form's tasks. */
export type KnownTasks =
  | { readonly kind: "once" | "reading" }
  | { readonly kind: "missing" | "refused"; readonly problem: string }
  | { readonly kind: "doubt"; readonly sheet: Sheet | undefined }
  | { readonly kind: "many"; readonly tasks: Tasks; readonly sheet: Sheet | undefined };

const missing = { lines: "Drop the table whose lines your program runs for.", files: "Drop the files it runs for." };

/** Reads the table of the form, or its files, as tasks. */
export function useTasks({ draft, files }: StoredDraft): KnownTasks {
  const { each, column, args } = draft;
  const given = files.each;
  const [state, setState] = useState<{ readonly of: unknown; readonly known: KnownTasks }>();
  const typed = useMemo(() => ({ column, args }), [column, args]);
  const of = useMemo(() => ({ each, given, typed }), [each, given, typed]);
  useEffect(() => {
    const { each: kind, given: inputs = [] } = of;
    if (kind === undefined || inputs.length === 0) return;
    let isHere = true;
    const settle = (known: KnownTasks): void => {
      if (isHere) setState({ of, known });
    };
    // The table reader loads on demand.
    import("./read-tasks.ts")
      .then(({ readTasks }) => readTasks(kind, inputs, of.typed))
      .then(
        ({ tasks, sheet }) => settle(tasks === undefined ? { kind: "doubt", sheet } : { kind: "many", tasks, sheet }),
        (error: unknown) => settle({ kind: "refused", problem: explain(error).message }),
      );
    return () => {
      isHere = false;
    };
  }, [of]);
  if (each === undefined) return { kind: "once" };
  if (given === undefined || given.length === 0) return { kind: "missing", problem: missing[each] };
  return state?.of === of ? state.known : { kind: "reading" };
}
