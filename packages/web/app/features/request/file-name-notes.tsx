import type { SpacedNames } from "@quorate/sdk/internal";
import type { ReactNode } from "react";
import { Note } from "../../ui/index.ts";
import type { Parts } from "./draft.ts";

/** Warns about each file whose spelling is a guess. */
export function FileNameNotes({ parts, names }: { readonly parts: Parts; readonly names: SpacedNames }): ReactNode {
  return [...names].map(([name, spaced]) => {
    const sent = parts.files.has(spaced) ? spaced : name;
    return (
      <Note key={name} tone="warn">
        <p>{`It isn't clear which name your program expects for ${spaced}, and its result may depend on that. It gets ${sent}. To be sure, rename the file to ${name}, and use that name in your program.`}</p>
      </Note>
    );
  });
}
