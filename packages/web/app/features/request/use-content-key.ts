import type { Tasks } from "@quorate/sdk/internal/tasks";
import { useEffect, useState } from "react";
import { getContentKey } from "./build-parts.ts";
import type { Parts } from "./draft.ts";

/** Key of what would be sent; undefined while it is computed. */
export function useContentKey(parts: Parts | undefined, tasks: Tasks | undefined): string | undefined {
  const [state, setState] = useState<{
    readonly parts: Parts;
    readonly tasks: Tasks | undefined;
    readonly key: string;
  }>();
  useEffect(() => {
    if (parts === undefined) return;
    let isHere = true;
    void getContentKey(parts, tasks?.tasks).then((key) => {
      if (isHere) setState({ parts, tasks, key });
    });
    return () => {
      isHere = false;
    };
  }, [parts, tasks]);
  return state !== undefined && state.parts === parts && state.tasks === tasks ? state.key : undefined;
}
